package dev.cairn.backup.scan;

import dev.cairn.backup.format.BackupRecord;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Reads;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.mvcc.read.RawPairScan;
import dev.cairn.mvcc.record.PairClassifier;
import java.util.List;
import java.util.function.Consumer;

/// Reads the raw pairs of a range.
public final class RawScanner {
  private static final List<ColumnFamily> FAMILIES =
      List.of(ColumnFamily.DEFAULT, ColumnFamily.LOCK, ColumnFamily.WRITE);

  private RawScanner() {}

  /// Passes each raw pair to `sink`, in key order within each column family.
  public static void scan(
      Reads reads, KeyRange range, RawFormat format, Consumer<BackupRecord> sink) {
    var classifier = new PairClassifier(format);
    for (var family : FAMILIES) {
      try (var scan = new RawPairScan(reads, family, range, range, classifier)) {
        while (scan.next()) {
          if (scan.isRaw()) {
            sink.accept(new BackupRecord.Raw(family, Key.of(scan.key()), scan.value()));
          }
        }
      }
    }
  }
}
