package dev.cairn.coprocessor.function.string;

import dev.cairn.coprocessor.context.EvalContext;
import dev.cairn.coprocessor.expression.Row;
import dev.cairn.coprocessor.expression.RowFunction;
import java.nio.ByteBuffer;
import java.util.Arrays;

/// REPLACE, which compares bytes in every collation.
final class ReplaceFunction implements RowFunction {
  private final EvalContext context;

  ReplaceFunction(EvalContext context) {
    this.context = context;
  }

  @Override
  public void apply(Row row) {
    var text = row.bytes(0);
    var target = row.bytes(1);
    var replacement = row.bytes(2);
    long matches = target.length == 0 ? 0 : occurrences(text, target);
    if (matches == 0) {
      row.setArgument(0);
      return;
    }
    long length = text.length + matches * (replacement.length - target.length);
    RewriteFunctions.expect(row, length, "REPLACE");
    var result = ByteBuffer.allocate((int) length);
    int copied = 0;
    for (int at = find(text, target, 0); at >= 0; at = find(text, target, copied)) {
      result.put(text, copied, at - copied).put(replacement);
      copied = at + target.length;
    }
    row.setBytes(result.put(text, copied, text.length - copied).array());
  }

  private int occurrences(byte[] text, byte[] target) {
    int count = 0;
    for (int at = find(text, target, 0); at >= 0; at = find(text, target, at + target.length)) {
      count++;
    }
    return count;
  }

  /// The offset of the next occurrence, or -1.
  private int find(byte[] text, byte[] target, int from) {
    for (int at = from; at <= text.length - target.length; at++) {
      if (text[at] == target[0]) {
        int mismatch = Arrays.mismatch(text, at, at + target.length, target, 0, target.length);
        if (mismatch < 0) {
          return at;
        }
        context.countWork(mismatch);
      }
    }
    return -1;
  }
}
