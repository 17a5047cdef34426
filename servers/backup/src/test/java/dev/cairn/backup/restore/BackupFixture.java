package dev.cairn.backup.restore;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.backup.format.BackupRecord;
import dev.cairn.backup.format.FileRef;
import dev.cairn.backup.format.FlushManifest;
import dev.cairn.backup.format.FullManifest;
import dev.cairn.backup.format.FullManifest.Segment;
import dev.cairn.backup.format.JsonFile;
import dev.cairn.backup.format.LogDataFile;
import dev.cairn.backup.format.LogHeader;
import dev.cairn.backup.format.LogInventory;
import dev.cairn.backup.format.Position;
import dev.cairn.backup.format.RecordBatch;
import dev.cairn.backup.format.RecordFile;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.bytes.RegionBounds;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Engine;
import dev.cairn.engine.memory.MemoryEngine;
import dev.cairn.engine.memory.MemoryOptions;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.mvcc.record.StoredKeys;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Writes a full backup and a log backup by hand, and restores from them.
final class BackupFixture {
  static final long CLUSTER = 7;
  static final long START_TS = 10;

  final TracingStorage full = new TracingStorage();
  final TracingStorage log = new TracingStorage();
  private final Map<Long, String> previous = new HashMap<>();
  private long scannedFromTs;
  private int files;

  BackupFixture() {
    JsonFile.write(log, LogHeader.NAME, new LogHeader(CLUSTER, RawFormat.V1, "task", START_TS, 0));
  }

  static Key key(String name) {
    return name.isEmpty() ? Key.EMPTY : StoredKeys.of(name.getBytes(UTF_8));
  }

  static KeyRange range(String start, String end) {
    return new KeyRange(key(start), key(end));
  }

  static BackupRecord.Version version(String key, long commitTs, @Nullable String value) {
    return new BackupRecord.Version(key(key), commitTs, bytes(value), false);
  }

  static BackupRecord.Version imported(String key, long commitTs, String value) {
    return new BackupRecord.Version(key(key), commitTs, bytes(value), true);
  }

  static BackupRecord.Raw raw(String key, @Nullable String value) {
    return new BackupRecord.Raw(ColumnFamily.DEFAULT, key(key), bytes(value));
  }

  static byte @Nullable [] bytes(@Nullable String value) {
    return value == null ? null : value.getBytes(UTF_8);
  }

  static RecordBatch entry(long index, long stamp, BackupRecord... records) {
    return new RecordBatch(new Position(1, index, 0), stamp, List.of(records));
  }

  static RecordBatch scan(long index, long stamp, BackupRecord... records) {
    return new RecordBatch(Position.ofSnapshot(1, index), stamp, List.of(records));
  }

  Segment segment(KeyRange range, Position position, List<BackupRecord> records) {
    var file =
        RecordFile.write(full, "data/" + files++, List.of(new RecordBatch(position, 0, records)));
    long rawPairs = records.stream().filter(BackupRecord.Raw.class::isInstance).count();
    return new Segment(range, position, rawPairs, List.of(file), List.of());
  }

  Segment segment(KeyRange range, BackupRecord... records) {
    return segment(range, Position.ofSnapshot(1, 100), List.of(records));
  }

  void finishFull(long backupTs, long finishedTs, List<Segment> segments) {
    var manifest =
        new FullManifest(
            CLUSTER, RawFormat.V1, backupTs, finishedTs, List.of(), segments, List.of());
    JsonFile.write(full, FullManifest.NAME, manifest);
  }

  /// A full backup at ts 100 and log index 100 that finishes at ts 110.
  void fullBackup(BackupRecord... records) {
    finishFull(100, 110, List.of(segment(KeyRange.ALL, records)));
  }

  FileRef dataFile(long store, long ts, List<RecordBatch> batches) {
    return LogDataFile.write(log, "log/data/%d/%016x-%d".formatted(store, ts, files++), batches);
  }

  /// A flush whose checkpoint for all keys is its flush ts.
  FlushManifest flush(long store, long ts, RecordBatch... batches) {
    var checkpoint = new FlushManifest.Checkpoint(KeyRange.ALL, ts);
    var file = dataFile(store, ts, List.of(batches));
    return publish(store, ts, List.of(file), List.of(), List.of(checkpoint));
  }

  FlushManifest publish(
      long store,
      long ts,
      List<FileRef> listed,
      List<FlushManifest.Image> images,
      List<FlushManifest.Checkpoint> checkpoints) {
    var flush =
        new FlushManifest(
            START_TS,
            store,
            ts,
            ts,
            listed,
            images,
            checkpoints,
            previous.getOrDefault(store, ""),
            images.isEmpty() ? 0 : scannedFromTs);
    JsonFile.write(log, flush.objectName(), flush);
    previous.put(store, flush.objectName());
    return flush;
  }

  /// Writes an inventory that covers the flushes of a store from `sinceTs` up to `last`.
  LogInventory inventory(
      long sinceTs, FlushManifest last, LogInventory.Definitions... definitions) {
    var inventory =
        new LogInventory(
            START_TS,
            last.store(),
            sinceTs,
            last.flushTs(),
            last.maxTs(),
            List.of(definitions),
            List.of());
    JsonFile.write(log, inventory.objectName(), inventory);
    return inventory;
  }

  List<String> warnings(long ts) {
    try (var scratch = scratch()) {
      return RestoreSource.point(full, log, ts, scratch).warnings();
    }
  }

  /// Sets the checkpoint that the scans of later flushes claim to have started from.
  void scanFrom(long ts) {
    scannedFromTs = ts;
  }

  void restart(long store) {
    previous.remove(store);
  }

  static Engine scratch() {
    return new MemoryEngine(SystemEnv.create().disk(), MemoryOptions.WITHOUT_WAL);
  }

  /// The records at `ts`; see [#describe].
  List<String> restore(long ts) {
    try (var scratch = scratch()) {
      return readAll(RestoreSource.point(full, log, ts, scratch));
    }
  }

  /// Also checks that the parts cover the key space and hold what they claim.
  static List<String> readAll(RestoreSource source) {
    var all = new ArrayList<String>();
    var next = Key.EMPTY;
    for (var part : source.parts()) {
      assertThat(part.range().start()).isEqualTo(next);
      next = part.range().end();
      var records = new ArrayList<BackupRecord>();
      source.read(part, records::addAll);
      assertThat(records).allMatch(record -> part.range().contains(WinnerTable.keyOf(record)));
      assertThat(records.stream().mapToLong(BackupRecord::size).sum())
          .isLessThanOrEqualTo(part.dataBytes());
      records.forEach(record -> all.add(describe(record)));
    }
    assertThat(next).isEqualTo(Key.EMPTY);
    return all.stream().sorted().toList();
  }

  /// `key@commitTs=value` or `key/family=value`.
  static String describe(BackupRecord record) {
    var key = WinnerTable.keyOf(record);
    var name =
        new String(RegionBounds.isDecodable(key) ? StoredKeys.clientKey(key) : key.bytes(), UTF_8);
    var kind =
        record instanceof BackupRecord.Raw raw
            ? "/" + raw.family().familyName()
            : "@" + ((BackupRecord.Version) record).commitTs();
    byte[] value = WinnerTable.valueOf(record);
    return name + kind + (value == null ? " deleted" : "=" + new String(value, UTF_8));
  }
}
