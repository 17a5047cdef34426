package dev.cairn.tools.transfer;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.commons.csv.CSVFormat;
import org.apache.commons.csv.CSVParser;
import org.apache.commons.csv.CSVRecord;
import org.jspecify.annotations.Nullable;

/// Reads CSV whose header has the field names of an export, separated by commas, semicolons or
/// tabs. Cells keep their spaces unless the header has one after a separator, and empty rows are
/// skipped. So is a repeated header, as in files that were joined.
final class CsvRecords implements ImportRecords.Format {
  private static final int NAME_LENGTH_MAX = 64;

  private final RecordText text;
  private final CSVParser parser;
  private final Iterator<CSVRecord> rows;
  private final List<String> header;
  private final List<String> columns;
  private final long firstLine;
  private final Consumer<String> warnings;
  private long line;

  CsvRecords(String first, LineReader lines, Consumer<String> warnings) throws IOException {
    this.warnings = warnings;
    this.firstLine = lines.number();
    this.text = new RecordText(first, lines);
    char separator =
        (char) first.chars().filter(c -> ",;\t".indexOf(c) >= 0).findFirst().orElse(',');
    this.parser =
        CSVFormat.RFC4180
            .builder()
            .setDelimiter(separator)
            .setIgnoreSurroundingSpaces(first.contains(separator + " "))
            .get()
            .parse(text);
    this.rows = parser.iterator();
    if (first.startsWith("sep=")) {
      var _ = nextRow();
    }
    this.header = nextRow();
    this.columns = names(header);
    if (!isHeader(columns)) {
      throw new IllegalArgumentException(
          "expected CSV with the header key,value and no other columns, or JSON like "
              + ExportFormat.EXAMPLE);
    }
  }

  @Override
  public @Nullable ExportLine next() throws IOException {
    var cells = nextRow();
    while (isRepeatedHeader(cells)) {
      warnings.accept(
          "line %d repeats the header and is skipped; import it as JSON if it is data"
              .formatted(line));
      cells = nextRow();
    }
    if (cells.isEmpty()) {
      return null;
    }
    var object = JsonNodeFactory.instance.objectNode();
    for (int i = 0; i < cells.size(); i++) {
      var column = i < columns.size() ? columns.get(i) : "";
      var cell = cells.get(i);
      if (column.startsWith("key") && cell.isBlank()) {
        throw new IllegalArgumentException("the key is empty; fill it in, or remove the row");
      } else if (column.equals(ExportFormat.EXPIRES_AT) && cell.matches("[0-9]{0,18}")) {
        object.put(column, cell.isEmpty() ? null : Long.valueOf(cell));
      } else if (!column.isEmpty()) {
        object.put(column, cell);
      } else if (!cell.isEmpty()) {
        throw new IllegalArgumentException(
            "column " + (i + 1) + " has no header; quote a value that contains the separator");
      }
    }
    return ExportFormat.parse(object);
  }

  private static List<String> names(List<String> cells) {
    return cells.stream().map(name -> name.strip().toLowerCase(Locale.ROOT)).toList();
  }

  private static boolean isHeader(List<String> names) {
    var named = names.stream().filter(name -> !name.isEmpty()).toList();
    return named.size() >= 2
        && ExportFormat.PAIR_FIELDS.containsAll(named)
        && Set.copyOf(named).size() == named.size();
  }

  /// The rows after a header with other columns or spaces would be misread, so it is an error.
  private boolean isRepeatedHeader(List<String> cells) {
    if (cells.equals(List.of("sep=", ""))) {
      return true;
    }
    // A long cell is no column name, and is not worth copying.
    if (cells.stream().anyMatch(cell -> cell.length() > NAME_LENGTH_MAX)
        || !isHeader(names(cells))) {
      return false;
    }
    if (!String.join(",", cells).equalsIgnoreCase(String.join(",", header))) {
      throw new IllegalArgumentException(
          "this header differs from the first one; import the files one by one");
    }
    return true;
  }

  /// Empty at the end.
  private List<String> nextRow() throws IOException {
    try {
      while (true) {
        line = firstLine + parser.getCurrentLineNumber();
        text.beginRecord();
        if (!rows.hasNext()) {
          line--;
          return List.of();
        }
        var cells = rows.next().toList();
        if (!cells.stream().allMatch(String::isBlank)) {
          return cells;
        }
      }
    } catch (UncheckedIOException e) {
      throw new IOException("invalid CSV: " + Objects.requireNonNull(e.getCause()).getMessage(), e);
    }
  }

  @Override
  public long line() {
    return line;
  }
}
