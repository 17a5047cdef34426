package dev.cairn.tools.io;

import java.util.ArrayList;
import java.util.List;

/// Formats rows as left-aligned text columns.
public final class TextTable {
  private static final String GAP = "  ";

  private final List<List<String>> rows = new ArrayList<>();

  /// Creates a table with these column headers.
  public TextTable(String... headers) {
    rows.add(List.of(headers));
  }

  /// Adds a row.
  public TextTable row(Object... cells) {
    var row = new ArrayList<String>();
    for (var cell : cells) {
      row.add(String.valueOf(cell));
    }
    rows.add(row);
    return this;
  }

  /// Removes the last column if no row has anything in it.
  public TextTable dropLastColumnIfEmpty() {
    int last = rows.getFirst().size() - 1;
    if (rows.stream().skip(1).allMatch(row -> row.get(last).isEmpty())) {
      rows.replaceAll(row -> row.subList(0, last));
    }
    return this;
  }

  /// The header line, then the rows.
  public List<String> lines() {
    var widths = new int[rows.getFirst().size()];
    for (var row : rows) {
      for (int column = 0; column < widths.length; column++) {
        widths[column] = Math.max(widths[column], row.get(column).length());
      }
    }
    var lines = new ArrayList<String>();
    for (var row : rows) {
      var line = new StringBuilder();
      for (int column = 0; column < widths.length; column++) {
        var cell = row.get(column);
        line.append(cell).repeat(' ', widths[column] - cell.length()).append(GAP);
      }
      lines.add(line.toString().stripTrailing());
    }
    return lines;
  }
}
