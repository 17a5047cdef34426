package dev.cairn.mvcc.gc;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Engine;
import dev.cairn.engine.Reads;
import dev.cairn.engine.Snapshot;
import dev.cairn.engine.memory.MemoryEngine;
import dev.cairn.engine.memory.MemoryOptions;
import dev.cairn.engine.replicated.Epoch;
import dev.cairn.engine.replicated.Mutation;
import dev.cairn.engine.replicated.ReadOutcome;
import dev.cairn.engine.replicated.Region;
import dev.cairn.engine.replicated.RegionContext;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.engine.replicated.ReplicatedKv;
import dev.cairn.engine.replicated.WriteCommand;
import dev.cairn.engine.replicated.WriteListener;
import dev.cairn.engine.replicated.WriteOutcome;
import dev.cairn.mvcc.read.GetResult;
import dev.cairn.mvcc.read.LatestWriteCache;
import dev.cairn.mvcc.read.MvccReadOptions;
import dev.cairn.mvcc.read.MvccScanner;
import dev.cairn.mvcc.record.StoredKeys;
import dev.cairn.mvcc.record.WriteRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// An in-memory Region with old versions. Its transactions commit just after their start ts.
final class GcTestRegion implements RegionView, ReplicatedKv, AutoCloseable {
  private static final String LONG = "long ".repeat(100);

  private final Engine engine =
      new MemoryEngine(SystemEnv.create().disk(), MemoryOptions.WITHOUT_WAL);
  private final Region region = new Region(7, KeyRange.ALL, new Epoch(1, 3), List.of());
  private final List<Integer> batches = new ArrayList<>();
  private @Nullable RegionError rejection;
  private Runnable afterApplying = () -> {};
  private int grants;

  static Key stored(String key) {
    return StoredKeys.of(Key.of(key).bytes());
  }

  /// Reports all later write records to `index`, and returns it.
  GarbageIndex follow(GarbageIndex index) {
    engine.onPut(ColumnFamily.WRITE, index.listeners(key -> key));
    return index;
  }

  Engine engine() {
    return engine;
  }

  void put(String key, long commitTs, String value) {
    put(key, commitTs, WriteRecord.of(kind('P'), commitTs - 1, Key.of(value).bytes()));
  }

  /// Puts a value too long to inline.
  void putLong(String key, long commitTs) {
    write(
        ColumnFamily.DEFAULT,
        StoredKeys.version(stored(key), commitTs - 1),
        Key.of(LONG + commitTs).bytes());
    put(key, commitTs, WriteRecord.of(kind('P'), commitTs - 1, null));
  }

  void delete(String key, long commitTs) {
    put(key, commitTs, WriteRecord.of(kind('D'), commitTs - 1, null));
  }

  void lockOnly(String key, long commitTs) {
    put(key, commitTs, WriteRecord.of(kind('L'), commitTs - 1, null));
  }

  void rollback(String key, long startTs) {
    put(key, startTs, WriteRecord.rollback(startTs, true));
  }

  void put(String key, long commitTs, WriteRecord record) {
    write(ColumnFamily.WRITE, StoredKeys.version(stored(key), commitTs), record.encode());
  }

  void write(ColumnFamily family, byte[] key, byte[] value) {
    try (var batch = engine.batch()) {
      batch.put(family, key, value);
      engine.write(batch);
    }
  }

  private static WriteRecord.Kind kind(char code) {
    return switch (code) {
      case 'P' -> WriteRecord.Kind.PUT;
      case 'D' -> WriteRecord.Kind.DELETE;
      default -> WriteRecord.Kind.LOCK;
    };
  }

  /// All records, as `key@commit timestamp`.
  List<String> versions() {
    var found = new ArrayList<String>();
    try (var cursor = engine.cursor(ColumnFamily.WRITE, KeyRange.ALL)) {
      for (boolean more = cursor.seekToFirst(); more; more = cursor.next()) {
        byte[] version = cursor.key();
        var key = Key.of(StoredKeys.clientKey(StoredKeys.key(version)));
        found.add(key + "@" + StoredKeys.timestamp(version));
      }
    }
    return found;
  }

  int longValues() {
    int count = 0;
    try (var cursor = engine.cursor(ColumnFamily.DEFAULT, KeyRange.ALL)) {
      for (boolean more = cursor.seekToFirst(); more; more = cursor.next()) {
        count++;
      }
    }
    return count;
  }

  /// The value visible at that timestamp, or null.
  @Nullable String read(String name, long timestamp) {
    var key = stored(name);
    var found = new ArrayList<String>();
    try (var snapshot = engine.snapshot()) {
      var range = new KeyRange(key, Key.of(StoredKeys.version(key, 0)).next());
      new MvccScanner(
              snapshot,
              range,
              new TreeMap<>(),
              new LatestWriteCache(0, 0),
              MvccReadOptions.snapshot(timestamp),
              false)
          .scanForward((_, one) -> found.add(Key.of(((GetResult.Value) one).bytes()).toString()));
    }
    return found.isEmpty() ? null : found.getFirst();
  }

  /// The number of mutations in each write.
  List<Integer> batches() {
    return batches;
  }

  /// The number of confirmed reads requested.
  int confirmedReads() {
    return grants;
  }

  void refuseWith(@Nullable RegionError error) {
    rejection = error;
  }

  void afterApplying(Runnable action) {
    afterApplying = action;
  }

  @Override
  public void write(RegionContext context, WriteCommand command, WriteListener done) {
    if (rejection != null) {
      done.accept(new WriteOutcome.Refused(rejection));
      return;
    }
    if (context.readTerm() != term() || !context.epoch().equals(region.epoch())) {
      throw new IllegalArgumentException("addressed to " + context);
    }
    var mutations = ((WriteCommand.Mutate) command).mutations();
    batches.add(mutations.size());
    try (var batch = engine.batch()) {
      for (var mutation : mutations) {
        var delete = (Mutation.Delete) mutation;
        batch.delete(delete.family(), delete.key());
      }
      engine.write(batch);
    }
    afterApplying.run();
    done.accept(WriteOutcome.Applied.INSTANCE);
  }

  @Override
  public void read(RegionContext context, Consumer<ReadOutcome> ready) {
    grants++;
    ready.accept(new ReadOutcome.Granted(this));
  }

  @Override
  public Region region() {
    return region;
  }

  @Override
  public long term() {
    return 6;
  }

  @Override
  public Reads reads() {
    return engine;
  }

  @Override
  public Snapshot snapshot() {
    return engine.snapshot();
  }

  @Override
  public @Nullable RegionError confirm() {
    return null;
  }

  @Override
  public void close() {
    engine.close();
  }
}
