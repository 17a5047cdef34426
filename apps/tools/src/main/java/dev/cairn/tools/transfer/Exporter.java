package dev.cairn.tools.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.cairn.client.CairnClient;
import dev.cairn.client.KvSnapshot;
import dev.cairn.client.Range;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.function.LongSupplier;

/// Writes one export. The end line is written only after every pair.
public final class Exporter {
  private final CairnClient client;
  private final OutputStream out;
  private final TransferProgress progress;

  /// Writes to `out`, which the caller closes.
  public Exporter(CairnClient client, OutputStream out, TransferProgress progress) {
    this.client = client;
    this.out = new BufferedOutputStream(out, 64 << 10);
    this.progress = progress;
  }

  /// Exports the transactional keys in `range`.
  public void exportSnapshot(KvSnapshot snapshot, Range range) throws IOException {
    write(new ExportLine.Header(DataMode.TXN, snapshot.timestamp()));
    for (var data : snapshot.scan(range)) {
      writePair(new ExportLine.Pair(data, ExportLine.Pair.NEVER));
    }
    end();
  }

  /// Exports the raw keys in `range`.
  ///
  /// @param nowSeconds the cluster's Unix time, asked only `withTtl`; its first call may block
  public void exportRaw(Range range, boolean withTtl, LongSupplier nowSeconds) throws IOException {
    var scan = client.raw().scan(range);
    var pairs =
        withTtl
            ? new ExpiringPairs(client, scan, nowSeconds, () -> progress.addExpired(1))
            : ExpiringPairs.never(scan);
    write(new ExportLine.Header(DataMode.RAW, 0));
    while (pairs.hasNext()) {
      writePair(pairs.next());
    }
    end();
  }

  private void writePair(ExportLine.Pair pair) throws IOException {
    write(pair);
    progress.add(pair);
  }

  private void end() throws IOException {
    write(new ExportLine.End(progress.pairs()));
    out.flush();
  }

  private void write(ExportLine line) throws IOException {
    out.write(ExportFormat.format(line).getBytes(UTF_8));
    out.write('\n');
  }
}
