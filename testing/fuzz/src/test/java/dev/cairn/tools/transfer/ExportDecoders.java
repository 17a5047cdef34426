package dev.cairn.tools.transfer;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.client.KeyValue;
import dev.cairn.fuzz.Decoder;
import dev.cairn.fuzz.Samples;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.stream.Stream;

/// Export files.
public final class ExportDecoders {
  private ExportDecoders() {}

  public static List<Decoder> all() {
    var lines =
        Stream.of(
                new ExportLine.Header(DataMode.TXN, 100),
                new ExportLine.Pair(
                    KeyValue.of(Samples.bytes("key"), new byte[] {0, -1}), 2_000_000_000),
                new ExportLine.End(1))
            .map(line -> ExportFormat.format(line) + "\n")
            .toList();
    var samples =
        Stream.concat(lines.stream(), Stream.of(String.join("", lines)))
            .map(Samples::bytes)
            .toList();
    return List.of(new Decoder("export", samples, ExportDecoders::read));
  }

  /// Reads as [Importer] does, which adds the line number to the parser's own errors.
  private static void read(byte[] input) {
    var lines = new LineReader(new ByteArrayInputStream(input));
    try {
      for (var line = lines.next(); line != null; line = lines.next()) {
        if (!line.isBlank()) {
          var _ = ExportFormat.parse(line);
        }
      }
    } catch (IllegalArgumentException e) {
      if (!e.getStackTrace()[0].getClassName().startsWith("dev.cairn.")) {
        throw e;
      }
      throw new CairnException(ErrorCode.REQUEST_FAILED, e.getMessage(), e);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
