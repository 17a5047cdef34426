package dev.cairn.gateway.mapping;

import static com.google.common.base.Preconditions.checkArgument;

import java.util.ArrayList;
import java.util.List;

/// Selects the whole payload with `""`, or a column of one line by its number, from 1. A column may
/// be in double quotes. The separator `" "` stands for any run of spaces and tabs.
record TextDecoder(String separator) implements Decoder {
  @Override
  public String name() {
    return "text";
  }

  @Override
  public void check(String selector) {
    checkArgument(
        selector.matches("|[1-9][0-9]{0,3}"),
        "'%s' is neither \"\" for the whole payload nor a column from 1 to 9999",
        selector);
    checkArgument(
        selector.isEmpty() || !separator.isEmpty(), "column %s needs a separator", selector);
  }

  @Override
  public Fields decode(byte[] payload) {
    var text = PayloadText.of(payload);
    var columns = separator.isEmpty() ? List.<String>of() : split(text);
    return selector -> {
      if (selector.isEmpty()) {
        return PayloadText.checked(text.strip(), selector);
      }
      int index = Integer.parseInt(selector) - 1;
      return index < columns.size() ? PayloadText.checked(columns.get(index), selector) : null;
    };
  }

  private List<String> split(String text) {
    var lines =
        separator.contains("\n") ? List.of(text) : text.lines().filter(l -> !l.isBlank()).toList();
    checkArgument(
        lines.size() == 1, "it has %s lines, but columns are read from one", lines.size());
    boolean isBlank = separator.equals(" ");
    var line = isBlank ? lines.getFirst().strip().replace('\t', ' ') : lines.getFirst();
    var columns = new ArrayList<String>();
    for (int start = 0; start <= line.length(); ) {
      int end = columnEnd(line, start);
      if (!isBlank || end > start) {
        columns.add(unquote(line.substring(start, end).strip()));
      }
      start = end + separator.length();
    }
    // Otherwise a line with another separator would be taken for its first column.
    checkArgument(columns.size() > 1, "it does not contain the separator '%s'", separator);
    return columns;
  }

  private int columnEnd(String line, int start) {
    int at = start;
    while (line.startsWith(" ", at) && !line.startsWith(separator, at)) {
      at++;
    }
    // A doubled quote ends one quoted part and begins the next.
    while (line.startsWith("\"", at)) {
      at = line.indexOf('"', at + 1) + 1;
      checkArgument(at > 0, "a quote is not closed");
    }
    int end = line.indexOf(separator, at);
    return end < 0 ? line.length() : end;
  }

  private static String unquote(String column) {
    return column.length() > 1 && column.startsWith("\"") && column.endsWith("\"")
        ? column.substring(1, column.length() - 1).replace("\"\"", "\"")
        : column;
  }
}
