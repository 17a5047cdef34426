package dev.cairn.backup.log;

import dev.cairn.backup.format.BackupRecord;
import dev.cairn.backup.scan.Versions;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Reads;
import dev.cairn.engine.replicated.Mutation;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.mvcc.record.PairClassifier;
import dev.cairn.mvcc.record.WriteRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.function.Consumer;

/// Turns the mutations of applied writes into backup records. Locks, rollbacks and the deletions of
/// GC are left out.
final class ChangeDecoder {
  private final PairClassifier classifier;

  ChangeDecoder(RawFormat format) {
    this.classifier = new PairClassifier(format);
  }

  /// Passes the records of one write to `out`, each before the next long value is read, so that
  /// `out` can end the decoding by throwing. A damaged record becomes a lost version.
  ///
  /// @param reads has the long values that earlier prewrites stored
  void decode(List<Mutation> write, Reads reads, Consumer<BackupRecord> out) {
    var isRaw = classifier.rawIn(write);
    var longValues = new HashMap<Key, byte[]>();
    var versions = new ArrayList<Mutation.Put>();
    for (var mutation : write) {
      switch (mutation) {
        case Mutation.Put put -> {
          if (isRaw.test(put)) {
            out.accept(new BackupRecord.Raw(put.family(), Key.of(put.key()), put.value()));
          } else if (put.family() == ColumnFamily.DEFAULT) {
            longValues.put(Key.of(put.key()), put.value());
          } else if (put.family() == ColumnFamily.WRITE) {
            versions.add(put);
          }
        }
        case Mutation.Delete(var family, var key) -> {
          if (isRaw.test(mutation)) {
            out.accept(new BackupRecord.Raw(family, Key.of(key), null));
          }
        }
        case Mutation.DeleteRange(var family, var start, var end) -> {
          var range = new KeyRange(Key.of(start), Key.of(end));
          out.accept(new BackupRecord.RawDeleted(family, range));
          if (family == ColumnFamily.WRITE) {
            out.accept(new BackupRecord.VersionsDeleted(range));
          }
        }
      }
    }
    for (var put : versions) {
      var record = WriteRecord.tryDecode(put.key(), put.value());
      if (record == null) {
        out.accept(Versions.ofCorrupt(put.key()));
        continue;
      }
      // A GC fence marks an old commit that a rollback has rewritten; its value may be gone.
      if (record.kind().isChange() && record.gcFence() == null) {
        out.accept(
            Versions.of(
                put.key(),
                record,
                key -> {
                  byte[] inWrite = longValues.get(Key.of(key));
                  return inWrite != null ? inWrite : reads.get(ColumnFamily.DEFAULT, key);
                }));
      }
    }
  }
}
