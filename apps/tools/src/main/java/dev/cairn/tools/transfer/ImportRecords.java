package dev.cairn.tools.transfer;

import java.io.IOException;
import java.io.InputStream;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Reads JSON Lines, a JSON array or CSV, whichever the first line shows.
final class ImportRecords {
  private final LineReader lines;
  private final Consumer<String> warnings;
  private @Nullable Format format;

  /// The records of one format.
  interface Format {
    /// Null at the end. Throws [IllegalArgumentException] for a bad record.
    @Nullable ExportLine next() throws IOException;

    /// The line of the record that [#next] last returned or failed on.
    long line();
  }

  ImportRecords(InputStream in, Consumer<String> warnings) {
    this.warnings = warnings;
    this.lines = new LineReader(in);
  }

  @Nullable ExportLine next() throws IOException {
    if (format != null) {
      return format.next();
    }
    var first = nextNonBlank();
    if (first == null) {
      return null;
    }
    if (first.stripLeading().startsWith("{")) {
      format = new JsonLines();
      return ExportFormat.parse(first);
    }
    format =
        first.stripLeading().startsWith("[")
            ? new JsonArrayRecords(new RecordText(first, lines))
            : new CsvRecords(first, lines, warnings);
    return format.next();
  }

  long line() {
    return format == null ? lines.number() : format.line();
  }

  private @Nullable String nextNonBlank() throws IOException {
    var line = lines.next();
    while (line != null && line.isBlank()) {
      line = lines.next();
    }
    return line;
  }

  private final class JsonLines implements Format {
    @Override
    public @Nullable ExportLine next() throws IOException {
      var line = nextNonBlank();
      return line == null ? null : ExportFormat.parse(line);
    }

    @Override
    public long line() {
      return lines.number();
    }
  }
}
