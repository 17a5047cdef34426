package dev.cairn.tools.transfer;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.client.CairnClient;
import dev.cairn.client.error.RejectedException;
import dev.cairn.tools.io.ErrorLine;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Imports one input in order. It holds exports, each from its header to its end line, or pairs
/// without a header. At a line that cannot be parsed, everything before it is imported and nothing
/// after it.
public final class Importer {
  /// Ordinary writes come first. They suit a small input, and get all of the stores' checks.
  private static final int BATCHES_BEFORE_BULK = 4;

  private final CairnClient client;
  private final Function<DataMode, Optional<BulkWriter>> bulk;
  private final TransferProgress progress;
  private final ImportBatch batch;
  private @Nullable DataMode mode;
  private boolean awaitsEnd;
  private boolean isEmpty = true;
  private long pairsSinceHeader;
  private long importedLines;
  private long batches;

  /// If `mode` is null, the input's header decides it.
  ///
  /// @param bulk asked at most once, when the input turns out to be large
  /// @param nowSeconds the cluster's Unix time, asked only for pairs that expire
  public Importer(
      CairnClient client,
      @Nullable DataMode mode,
      TransferProgress progress,
      Function<DataMode, Optional<BulkWriter>> bulk,
      LongSupplier nowSeconds) {
    this.batch = new ImportBatch(nowSeconds);
    this.bulk = bulk;
    this.client = client;
    this.mode = mode;
    this.progress = progress;
  }

  /// Imports `in`. A [CairnException] names the line and says what has been imported.
  public void run(InputStream in, Consumer<String> warnings) {
    var lines = new ImportRecords(in, warnings);
    try {
      for (var line = lines.next(); line != null; line = lines.next()) {
        accept(line, lines.line());
        if (batch.isFull()) {
          flush(lines.line());
        }
      }
    } catch (IllegalArgumentException | IOException e) {
      flush(lines.line() - 1);
      throw failure("line " + lines.line() + ": " + e.getMessage(), e);
    }
    flush(lines.line());
    if (isEmpty) {
      throw new CairnException(
          ErrorCode.REQUEST_FAILED, "the input is empty; nothing was imported");
    }
    if (awaitsEnd) {
      throw failure(
          "the export is truncated: its end line is missing after line " + lines.line(), null);
    }
  }

  private void accept(ExportLine line, long number) {
    isEmpty = false;
    switch (line) {
      case ExportLine.Header header -> onHeader(header);
      case ExportLine.Pair pair -> onPair(pair, number);
      case ExportLine.End end -> onEnd(end);
    }
  }

  private void onHeader(ExportLine.Header header) {
    if (awaitsEnd) {
      throw new IllegalArgumentException("a new export begins, but the previous one is truncated");
    }
    if (mode != null && mode != header.mode()) {
      throw new IllegalArgumentException(
          "the export has %s keys, but %s keys are being imported"
              .formatted(header.mode().text(), mode.text()));
    }
    mode = header.mode();
    awaitsEnd = true;
    pairsSinceHeader = 0;
  }

  private void onPair(ExportLine.Pair pair, long number) {
    if (mode == null) {
      throw new IllegalArgumentException("the input has no header, so specify --raw or --txn");
    }
    if (mode == DataMode.TXN && pair.expiresAt() != ExportLine.Pair.NEVER) {
      throw new IllegalArgumentException("a transactional key cannot have \"expires_at\"");
    }
    batch.add(pair, number);
    pairsSinceHeader++;
  }

  /// Without a header, as in the remainder of a failed import, the count does not apply.
  private void onEnd(ExportLine.End end) {
    if (awaitsEnd && end.count() != pairsSinceHeader) {
      throw new IllegalArgumentException(
          "the end line counts %d pairs, but the export has %d"
              .formatted(end.count(), pairsSinceHeader));
    }
    awaitsEnd = false;
  }

  private void flush(long lastLine) {
    try {
      if (mode != null) {
        batch.write(client, mode, progress);
        if (progress.pairs() > 0 && ++batches == BATCHES_BEFORE_BULK) {
          batch.enlarge(bulk.apply(mode).orElse(null));
        }
      }
    } catch (CairnException | IllegalArgumentException e) {
      var rejected =
          mode != null && (e instanceof RejectedException || e instanceof IllegalArgumentException)
              ? batch.findRejected(client, mode)
              : "";
      throw new CairnException(
          ErrorCode.REQUEST_FAILED,
          "%scannot write lines %d to %d, which may be partly imported: %s; before them, %s"
              .formatted(rejected, importedLines + 1, lastLine, ErrorLine.of(e), imported()),
          e);
    }
    importedLines = lastLine;
  }

  private CairnException failure(String reason, @Nullable Throwable cause) {
    return new CairnException(
        ErrorCode.REQUEST_FAILED, ErrorLine.joinLines(reason) + "; " + imported(), cause);
  }

  private String imported() {
    return progress.pairs() == 0
        ? "nothing was imported"
        : importedLines == 0
            ? "the first " + progress.pairs() + " pairs were imported"
            : "lines 1 to %d were imported (%d pairs)".formatted(importedLines, progress.pairs());
  }
}
