package dev.cairn.server.feature.importer.download;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.Printable;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.replicated.Mutation;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.mvcc.read.TxnValues;
import dev.cairn.mvcc.record.RecordException;
import dev.cairn.mvcc.record.StoredKeys;
import dev.cairn.mvcc.record.WriteRecord;
import dev.cairn.server.handler.BulkWrites;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Turns the pairs of a Region's downloads into mutations, one key at a time. Not thread-safe.
///
/// A version keeps its commit ts, which also becomes its start ts and the timestamp of its long
/// value. That is how log backup and change feeds recognize an imported version and find its value.
///
/// Raw keys have no versions here, so of those of API V2 the newest decides.
final class RestoredChanges {
  /// A backup has one version of a key. This bounds the memory for a file that has more.
  private static final long VERSIONS_BYTES_MAX = 32 << 20;

  private final MergedPairs pairs;
  private final RegionView region;
  private final boolean hasWriteFile;
  private MergedPairs.@Nullable Pair head;
  private long commitTsMax;

  /// @param hasWriteFile whether any of the files is for the `write` column family
  RestoredChanges(MergedPairs pairs, RegionView region, boolean hasWriteFile) {
    this.pairs = pairs;
    this.region = region;
    this.hasWriteFile = hasWriteFile;
    head = pairs.next();
  }

  /// The highest commit ts so far.
  long commitTsMax() {
    return commitTsMax;
  }

  /// The mutations of the next key, which belong in one write; null at the end.
  @Nullable List<Mutation> next() {
    while (head != null && belongsToNextRegion(head)) {
      head = pairs.next();
    }
    var pair = head;
    if (pair == null) {
      return null;
    }
    head = pairs.next();
    try {
      return switch (pair.kind()) {
        case RAW_V1 -> List.of(put(pair));
        case RAW_V2 -> List.of(newestRawV2(pair));
        case VERSION -> hasWriteFile ? versions(pair) : List.of(valueWithoutRecord(pair));
      };
    } catch (RecordException e) {
      throw new RefusedException(pair.file().name(), e);
    }
  }

  /// BR passes the Region's end as an inclusive bound, and a raw key can equal it.
  private boolean belongsToNextRegion(MergedPairs.Pair pair) {
    var end = region.region().range().end();
    return !end.isEmpty()
        && Arrays.equals(pair.key(), end.bytes())
        && Arrays.equals(
            pair.key(), pair.file().request().getSst().getRange().getEnd().toByteArray());
  }

  private static Mutation put(MergedPairs.Pair pair) {
    return new Mutation.Put(pair.file().family(), pair.key(), pair.value());
  }

  /// It may be a raw pair of API V1, which must not replace the value of a transaction.
  private Mutation valueWithoutRecord(MergedPairs.Pair pair) {
    byte[] stored = region.reads().get(ColumnFamily.DEFAULT, pair.key());
    if (stored != null && !Arrays.equals(stored, pair.value())) {
      try (var snapshot = region.snapshot()) {
        if (TxnValues.contains(snapshot, pair.key())) {
          throw refusal(
              pair,
              "the key " + Printable.marked(pair.key()) + " holds the value of a transaction");
        }
      }
    }
    return put(pair);
  }

  private Mutation newestRawV2(MergedPairs.Pair pair) {
    var key = StoredKeys.key(pair.key());
    while (head != null && StoredKeys.isVersionOf(head.key(), key)) {
      head = pairs.next();
    }
    try {
      // Nothing has expired at time 0, so only a deletion is not live.
      return RawFormat.V2.isLive(pair.value(), 0)
          ? new Mutation.Put(ColumnFamily.DEFAULT, key.bytes(), pair.value())
          : new Mutation.Delete(ColumnFamily.DEFAULT, key.bytes());
    } catch (CairnException malformed) {
      throw new RefusedException(pair.file().name(), malformed);
    }
  }

  private List<Mutation> versions(MergedPairs.Pair first) {
    var key = StoredKeys.key(first.key());
    var records = new ArrayList<MergedPairs.Pair>(1);
    var values = new HashMap<Long, byte[]>();
    long bytes = 0;
    for (var pair = first; pair != null; pair = takeVersionOf(key)) {
      if (pair.file().family() == ColumnFamily.WRITE) {
        records.add(pair);
      } else {
        values.put(StoredKeys.timestamp(pair.key()), pair.value());
      }
      bytes += BulkWrites.PAIR_OVERHEAD_BYTES + (long) pair.key().length + pair.value().length;
      if (bytes > VERSIONS_BYTES_MAX && records.size() + values.size() > 2) {
        throw refusal(pair, "the key " + Printable.marked(key.bytes()) + " has too many versions");
      }
    }
    var changes = new ArrayList<Mutation>(2);
    var moved = new ArrayList<Mutation>(2);
    records.forEach(record -> addVersion(key, record, values, moved));
    // Values of which the request has no record stay as they are, as in TiKV.
    values.forEach((timestamp, value) ->
        changes.add(
            new Mutation.Put(ColumnFamily.DEFAULT, StoredKeys.version(key, timestamp), value)));
    changes.addAll(moved);
    return changes;
  }

  private MergedPairs.@Nullable Pair takeVersionOf(Key key) {
    var pair = head;
    if (pair == null
        || pair.kind() != FileLayout.Kind.VERSION
        || !StoredKeys.isVersionOf(pair.key(), key)) {
      return null;
    }
    head = pairs.next();
    return pair;
  }

  /// Takes the record's long value out of `values`, or from an earlier ingest.
  private void addVersion(
      Key key, MergedPairs.Pair pair, Map<Long, byte[]> values, List<Mutation> changes) {
    var record = WriteRecord.decode(pair.key(), pair.value());
    long commitTs = StoredKeys.timestamp(pair.key());
    commitTsMax = Timestamps.max(commitTsMax, commitTs);
    if (record.kind() == WriteRecord.Kind.PUT && record.shortValue() == null) {
      long startTs = pair.file().keys().startTs(record);
      byte[] value = values.remove(startTs);
      if (value == null) {
        value = takeStoredValue(StoredKeys.version(key, startTs), pair.key(), changes);
      }
      if (value == null) {
        throw refusal(
            pair,
            "the value of key %s is missing; ingest the default file together with the write file"
                .formatted(Printable.marked(key.bytes())));
      }
      changes.add(new Mutation.Put(ColumnFamily.DEFAULT, pair.key(), value));
    }
    var imported =
        WriteRecord.of(record.kind(), commitTs, record.shortValue()).withSource(record.source());
    changes.add(new Mutation.Put(ColumnFamily.WRITE, pair.key(), imported.encode()));
  }

  /// Reads a long value that an earlier ingest has stored, and adds the deletion of the original,
  /// which GC would never find. If the version exists already, its record may refer to either key.
  private byte @Nullable [] takeStoredValue(
      byte[] atStartTs, byte[] atCommitTs, List<Mutation> changes) {
    var reads = region.reads();
    byte[] value = reads.get(ColumnFamily.DEFAULT, atStartTs);
    if (value == null) {
      return reads.get(ColumnFamily.DEFAULT, atCommitTs);
    }
    if (!Arrays.equals(atStartTs, atCommitTs)
        && reads.get(ColumnFamily.WRITE, atCommitTs) == null) {
      changes.add(new Mutation.Delete(ColumnFamily.DEFAULT, atStartTs));
    }
    return value;
  }

  private static RefusedException refusal(MergedPairs.Pair pair, String reason) {
    return new RefusedException(RefusedException.about(pair.file().name(), reason));
  }
}
