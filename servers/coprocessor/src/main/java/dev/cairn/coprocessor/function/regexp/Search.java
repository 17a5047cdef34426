package dev.cairn.coprocessor.function.regexp;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import dev.cairn.coprocessor.collation.Utf8;
import dev.cairn.coprocessor.context.EvalContext;
import dev.cairn.coprocessor.context.MemoryBudget;
import java.util.Arrays;

/// Finds the successive matches of a pattern in the end of a string. The text before that end is
/// invisible, also to `^` and `\b`.
final class Search {
  /// A shorter text goes to RE2/J as a string, which it searches faster.
  private static final int METERED_LENGTH_MIN = 256;

  private final byte[] bytes;
  private final int from;
  private final String text;
  private final Matcher matcher;
  private final MemoryBudget memory;
  private int next;
  private int previousEnd = -1;

  /// The offset in `bytes` of each index in `text`; empty until it is needed.
  private int[] offsets = {};

  /// @param from an offset in `bytes`
  Search(Pattern pattern, byte[] bytes, int from, EvalContext context) {
    this.bytes = bytes;
    this.from = from;
    this.memory = context.memory();
    memory.countTemporary(3L * bytes.length);
    var searched = from == 0 ? bytes : Arrays.copyOfRange(bytes, from, bytes.length);
    this.text = new String(Utf8.repair(searched), UTF_8);
    context.countWork((long) text.length() * pattern.programSize());
    this.matcher =
        pattern.matcher(
            text.length() < METERED_LENGTH_MIN
                ? text
                : new MeteredText(text, pattern.programSize(), context));
  }

  /// Moves `count` matches ahead. An empty match directly after another match does not count.
  boolean advance(long count) {
    long found = 0;
    while (found < count && next <= text.length() && matcher.find(next)) {
      int end = matcher.end();
      if (end > previousEnd) {
        found++;
      }
      previousEnd = end;
      next = end > next ? end : end < text.length() ? text.offsetByCodePoints(end, 1) : end + 1;
    }
    return found == count;
  }

  /// The number of searched characters before the start or the end of the match.
  int charactersBefore(boolean end) {
    return text.codePointCount(0, end ? matcher.end() : matcher.start());
  }

  int groupCount() {
    return matcher.groupCount();
  }

  /// Whether the group took part in the match. Group 0 is the whole match.
  boolean has(int group) {
    // To find groups, RE2/J keeps the bounds of each for every instruction, in two queues.
    memory.countTemporary(4L * Integer.BYTES * groupCount() * matcher.pattern().programSize());
    return matcher.start(group) >= 0;
  }

  /// An offset in the string's bytes.
  int start(int group) {
    return offset(matcher.start(group));
  }

  int end(int group) {
    return offset(matcher.end(group));
  }

  private int offset(int index) {
    if (text.length() == bytes.length - from) {
      return from + index;
    }
    if (offsets.length == 0) {
      memory.countTemporary((long) (Character.BYTES + Integer.BYTES) * text.length());
      offsets = new int[text.length() + 1];
      for (int i = 0, offset = from; offset < bytes.length; ) {
        offsets[i] = offset;
        int width = Utf8.widthAt(bytes, offset);
        offset += width;
        i += width == 4 ? 2 : 1;
      }
      offsets[text.length()] = bytes.length;
    }
    return offsets[index];
  }
}
