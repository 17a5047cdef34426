package dev.cairn.coprocessor.function.regexp;

import dev.cairn.coprocessor.context.RequestException;
import dev.cairn.coprocessor.context.SqlException;
import dev.cairn.coprocessor.expression.Row;
import java.io.ByteArrayOutputStream;

/// Builds the result of REGEXP_REPLACE for one row.
final class Replacement {
  private static final int RESULT_BYTES_MAX = 1 << 30;

  private final Row row;
  private final byte[] text;
  private final byte[] template;
  private final ByteArrayOutputStream result = new ByteArrayOutputStream();
  private int copied;

  /// @param template in which `\0` to `\9` are groups, and `\` makes any other character literal
  Replacement(Row row, byte[] text, byte[] template) {
    this.row = row;
    this.text = text;
    this.template = template;
  }

  /// Replaces the current match.
  void replace(Search search) {
    append(text, copied, search.start(0));
    copied = search.end(0);
    int literalStart = 0;
    int i = 0;
    while (i < template.length) {
      if (template[i++] != '\\') {
        continue;
      }
      append(template, literalStart, i - 1);
      literalStart = i;
      if (i < template.length && template[i] >= '0' && template[i] <= '9') {
        appendGroup(search, template[i] - '0');
        literalStart++;
      }
      i++;
    }
    append(template, literalStart, template.length);
  }

  byte[] finish() {
    append(text, copied, text.length);
    return result.toByteArray();
  }

  private void appendGroup(Search search, int group) {
    if (group > search.groupCount()) {
      throw RegexpErrors.of("Substitution number is out of range");
    }
    if (!search.has(group)) {
      // TiDB fails too, with a Go runtime error.
      throw new SqlException(
          1105, "REGEXP_REPLACE refers to group " + group + ", which is not part of the match");
    }
    append(text, search.start(group), search.end(group));
  }

  private void append(byte[] source, int from, int to) {
    long length = (long) result.size() + (to - from);
    if (length > RESULT_BYTES_MAX) {
      throw RequestException.limitExceeded("the result of REGEXP_REPLACE is longer than 1 GiB");
    }
    // The buffer doubles when it is full, and is copied at the end.
    row.expectBytes(3 * length);
    result.write(source, from, to - from);
  }
}
