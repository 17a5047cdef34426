package dev.cairn.tools.transfer;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.apache.commons.csv.CSVFormat;
import org.apache.commons.csv.CSVParser;
import org.apache.commons.csv.CSVRecord;
import org.jspecify.annotations.Nullable;

/// Reads CSV whose header has the field names of an export, separated by commas, semicolons or
/// tabs. Cells keep their spaces unless the header has one after a separator, and empty rows are
/// skipped. So are a title above the header, and a repeated header, as in files that were joined.
final class CsvRecords implements ImportRecords.Format {
  private static final int NAME_LENGTH_MAX = 64;
  private static final int TITLE_LENGTH_MAX = 4096;
  private static final int TITLE_ROWS_MAX = 10;
  private static final Pattern HEADER_LINE =
      Pattern.compile(
          "(?im)^[,;\t\" ]*+(?:(?:%s)\\b[,;\t\" ]*+){2,5}$"
              .formatted(String.join("|", ExportFormat.PAIR_FIELDS)));

  private final RecordText text;
  private final CSVParser parser;
  private final Iterator<CSVRecord> rows;
  private final long firstLine;
  private final Consumer<String> warnings;
  private List<String> header = List.of();
  private List<String> columns = List.of();
  private long line;

  CsvRecords(String first, LineReader lines, Consumer<String> warnings) throws IOException {
    this.warnings = warnings;
    this.firstLine = lines.number();
    var top = readToHeader(first, lines);
    var found = HEADER_LINE.matcher(top);
    var headerLine = found.find() ? found.group() : first;
    this.text = new RecordText(top, lines);
    char separator =
        (char) headerLine.chars().filter(c -> ",;\t".indexOf(c) >= 0).findFirst().orElse(',');
    this.parser =
        CSVFormat.RFC4180
            .builder()
            .setDelimiter(separator)
            .setIgnoreSurroundingSpaces(headerLine.contains(separator + " "))
            .get()
            .parse(text);
    this.rows = parser.iterator();
  }

  /// The lines up to the header, which shows the separator.
  private static String readToHeader(String first, LineReader lines) throws IOException {
    var top = new StringBuilder(first);
    @Nullable String last = first;
    while (top.length() < TITLE_LENGTH_MAX
        && !HEADER_LINE.matcher(last).find()
        && (last = lines.next()) != null) {
      top.append('\n').append(last);
    }
    return top.toString();
  }

  /// A title has one cell. A row with more may be data, so it is not skipped.
  private void readHeader() throws IOException {
    var titles = new ArrayList<Long>();
    for (header = nextRow(); !isHeader(names(header)); header = nextRow()) {
      if (header.stream().filter(cell -> !cell.isBlank()).count() != 1
          || titles.size() == TITLE_ROWS_MAX) {
        line = header.isEmpty() ? firstLine : line;
        throw new IllegalArgumentException(
            "expected CSV with the header key,value and no other columns, or JSON like "
                + ExportFormat.EXAMPLE
                + "; a title above the header must be one cell");
      }
      if (!header.getFirst().startsWith("sep=")) {
        titles.add(line);
      }
    }
    columns = names(header);
    titles.forEach(title -> warnings.accept("line " + title + " is skipped as a title"));
  }

  @Override
  public @Nullable ExportLine next() throws IOException {
    if (columns.isEmpty()) {
      readHeader();
    }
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
