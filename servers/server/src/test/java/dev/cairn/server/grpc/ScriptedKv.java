package dev.cairn.server.grpc;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.engine.CacheMissException;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Cursor;
import dev.cairn.engine.Engine;
import dev.cairn.engine.ForwardingEngine;
import dev.cairn.engine.Reads;
import dev.cairn.engine.Snapshot;
import dev.cairn.engine.memory.MemoryEngine;
import dev.cairn.engine.memory.MemoryOptions;
import dev.cairn.engine.replicated.Epoch;
import dev.cairn.engine.replicated.GcSafePoints;
import dev.cairn.engine.replicated.Mutation;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.engine.replicated.ReadFrom;
import dev.cairn.engine.replicated.ReadOutcome;
import dev.cairn.engine.replicated.Receipt;
import dev.cairn.engine.replicated.Region;
import dev.cairn.engine.replicated.RegionContext;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.engine.replicated.ReplicatedKv;
import dev.cairn.engine.replicated.WriteCommand;
import dev.cairn.engine.replicated.WriteListener;
import dev.cairn.engine.replicated.WriteOutcome;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// One in-memory Region `[b, y)` that serves requests immediately. After [#refuseWith] it rejects
/// everything; after [#holdWrites], writes wait for [#releaseOne].
final class ScriptedKv implements ReplicatedKv {
  static final long STORE = 1;
  static final long ENTRY_BYTES_MAX = 8 << 20;
  static final Peer LEADER = new Peer(3, STORE, Peer.Role.VOTER);
  static final Region REGION =
      new Region(2, new KeyRange(Key.of("b"), Key.of("y")), new Epoch(1, 4), List.of(LEADER));

  private final List<String> counted = new CopyOnWriteArrayList<>();
  private final Engine engine =
      new MemoryEngine(SystemEnv.create().disk(), MemoryOptions.WITHOUT_WAL);
  private final Queue<Runnable> held = new ArrayDeque<>();
  private volatile @Nullable RegionError rejection;
  private volatile @Nullable RegionError changed;
  private volatile @Nullable RuntimeException bug;
  private volatile boolean holding;
  volatile @Nullable RegionError redirect;
  volatile long entryBytesMax = ENTRY_BYTES_MAX;
  volatile boolean ingestsFiles;

  /// Keys that miss the cache. Reading the disk waits for [#disk].
  volatile Predicate<Key> isCold = _ -> false;

  volatile CompletableFuture<Boolean> disk = CompletableFuture.completedFuture(true);

  final AtomicInteger openSnapshots = new AtomicInteger();

  /// Counts the cursors opened on snapshots.
  final AtomicInteger cursors = new AtomicInteger();

  volatile Runnable onCursor = () -> {};

  volatile GcSafePoints safePoints = GcSafePoints.NONE;
  private volatile boolean removesDuringRead;
  private volatile long past = Long.MAX_VALUE;
  private volatile @Nullable RegionContext lastAsked;

  void refuseWith(@Nullable RegionError error) {
    rejection = error;
  }

  void failConfirmWith(@Nullable RegionError error) {
    changed = error;
  }

  /// Removes the replica and its files as soon as a read begins to use its snapshot or the cache.
  void removeDuringNextRead() {
    removesDuringRead = true;
  }

  void throwFrom(@Nullable RuntimeException thrown) {
    bug = thrown;
  }

  /// Sets the safe ts for stale reads.
  void setSafeTs(long timestamp) {
    past = timestamp;
  }

  void holdWrites(boolean hold) {
    holding = hold;
  }

  /// Applies the oldest held write. Returns false if there is none.
  boolean releaseOne() {
    Runnable next;
    synchronized (held) {
      next = held.poll();
    }
    if (next != null) {
      next.run();
    }
    return next != null;
  }

  /// Applies the newest held write.
  void releaseLast() {
    Runnable last;
    synchronized (held) {
      var all = List.copyOf(held);
      last = all.getLast();
      held.remove(last);
    }
    last.run();
  }

  int heldCount() {
    synchronized (held) {
      return held.size();
    }
  }

  /// The recorded reads, each with the number of bytes found.
  List<String> recordedReads() {
    return counted;
  }

  /// The value stored under `key`.
  byte @Nullable [] stored(Key key) {
    return engine.get(ColumnFamily.DEFAULT, key.bytes());
  }

  /// The context of the last request.
  RegionContext lastContext() {
    return Objects.requireNonNull(lastAsked, "nobody has asked");
  }

  private @Nullable RegionError refuse(RegionContext context) {
    lastAsked = context;
    var thrown = bug;
    if (thrown != null) {
      throw thrown;
    }
    if (rejection != null) {
      return rejection;
    }
    if (context.from() instanceof ReadFrom.Stale(var moment) && moment > past) {
      return new RegionError.DataNotReady(REGION.id(), LEADER.id(), past);
    }
    if (context.store() != STORE) {
      return new RegionError.StoreNotMatch(context.store(), STORE);
    }
    if (context.region() != REGION.id()) {
      return new RegionError.RegionNotFound(context.region());
    }
    if (context.peer() != LEADER.id()) {
      return new RegionError.PeerNotMatch(REGION.id(), context.peer(), LEADER.id());
    }
    return context.epoch().version() == REGION.epoch().version()
        ? null
        : new RegionError.EpochNotMatch(List.of(REGION));
  }

  @Override
  public void write(RegionContext context, WriteCommand command, WriteListener done) {
    var refused = refuse(context);
    if (refused == null) {
      refused = checkCommand(command);
    }
    if (refused != null) {
      done.accept(new WriteOutcome.Refused(refused));
    } else if (holding) {
      synchronized (held) {
        held.add(() -> done.accept(apply(command)));
      }
    } else {
      done.accept(apply(command));
    }
  }

  private @Nullable RegionError checkCommand(WriteCommand command) {
    long bytes = 0;
    for (byte[] key : keys(command)) {
      if (!REGION.range().contains(Key.of(key))) {
        return new RegionError.KeyNotInRegion(Key.of(key), REGION);
      }
    }
    if (command instanceof WriteCommand.Mutate(var mutations, _)) {
      for (Mutation mutation : mutations) {
        bytes += mutation instanceof Mutation.Put put ? put.key().length + put.value().length : 0;
      }
    }
    return bytes > entryBytesMax
        ? new RegionError.EntryTooLarge(REGION.id(), bytes, entryBytesMax)
        : null;
  }

  @Override
  public long entryBytesMax() {
    return entryBytesMax;
  }

  @Override
  public boolean ingestsFiles() {
    return ingestsFiles;
  }

  @Override
  public void ingest(RegionContext context, List<Mutation.Put> pairs, WriteListener done) {
    if (ingestsFiles) {
      done.accept(apply(new WriteCommand.Mutate(List.copyOf(pairs))));
    } else {
      ReplicatedKv.super.ingest(context, pairs, done);
    }
  }

  private static List<byte[]> keys(WriteCommand command) {
    return switch (command) {
      case WriteCommand.CompareAndSwap swap -> List.of(swap.key());
      case WriteCommand.DeleteExpired delete -> delete.keys();
      case WriteCommand.Flashback _ -> List.of();
      case WriteCommand.Guarded guarded -> keys(guarded.changes());
      case WriteCommand.CollectGarbage gc -> keys(gc.deletions());
      case WriteCommand.Mutate(var mutations, _) ->
          mutations.stream()
              .map(mutation ->
                  switch (mutation) {
                    case Mutation.Put put -> put.key();
                    case Mutation.Delete delete -> delete.key();
                    case Mutation.DeleteRange range -> range.start();
                  })
              .toList();
    };
  }

  private WriteOutcome apply(WriteCommand command) {
    try (var batch = engine.batch()) {
      switch (command) {
        case WriteCommand.Mutate(var mutations, _) -> {
          for (Mutation mutation : mutations) {
            switch (mutation) {
              case Mutation.Put(var family, var key, var value) -> batch.put(family, key, value);
              case Mutation.Delete(var family, var key) -> batch.delete(family, key);
              case Mutation.DeleteRange(var family, var start, var end) ->
                  batch.deleteRange(
                      family,
                      new KeyRange(
                          Key.of(start), end.length == 0 ? REGION.range().end() : Key.of(end)));
            }
          }
          engine.write(batch);
          return WriteOutcome.Applied.INSTANCE;
        }
        case WriteCommand.Guarded guarded -> {
          boolean isUnchanged = guarded.reads().isUnchangedIn(engine);
          if (isUnchanged) {
            guarded
                .receipts()
                .forEach(receipt ->
                    batch.put(
                        ColumnFamily.RAFT,
                        Receipt.inSlot(0, receipt.key()).bytes(),
                        receipt.value()));
            engine.write(batch);
            var _ = apply(guarded.changes());
          }
          return new WriteOutcome.Swapped(isUnchanged, null);
        }
        case WriteCommand.CollectGarbage gc -> {
          safePoints = gc.safePoints();
          return apply(gc.deletions());
        }
        case WriteCommand.Flashback _ -> {
          return WriteOutcome.Applied.INSTANCE;
        }
        case WriteCommand.CompareAndSwap swap -> {
          byte[] before = liveValue(swap);
          boolean same = Arrays.equals(before, swap.expected());
          if (same) {
            batch.put(swap.family(), swap.key(), swap.value());
            engine.write(batch);
          }
          return new WriteOutcome.Swapped(same, before);
        }
        case WriteCommand.DeleteExpired delete -> {
          for (byte[] key : delete.keys()) {
            byte[] stored = engine.get(delete.family(), key);
            if (stored != null && !delete.format().isLive(stored, delete.nowSeconds())) {
              batch.delete(delete.family(), key);
            }
          }
          engine.write(batch);
          return WriteOutcome.Applied.INSTANCE;
        }
      }
    }
  }

  private byte @Nullable [] liveValue(WriteCommand.CompareAndSwap swap) {
    byte[] stored = engine.get(swap.family(), swap.key());
    return stored != null && swap.format().isLive(stored, swap.nowSeconds())
        ? swap.format().value(stored)
        : null;
  }

  @Override
  public void read(RegionContext context, Consumer<ReadOutcome> ready) {
    var refused = refuse(context);
    ready.accept(
        refused != null ? new ReadOutcome.Refused(refused) : new ReadOutcome.Granted(new View()));
  }

  @Override
  public @Nullable RegionError redirect(long region) {
    return redirect;
  }

  private void removeIf(boolean isRemoved, ColumnFamily family) {
    if (isRemoved) {
      changed = new RegionError.RegionNotFound(REGION.id());
      engine.flush();
      engine.deleteFilesIn(family, REGION.range());
    }
  }

  private final class ScriptedSnapshot implements Snapshot {
    private final Snapshot snapshot;
    private final boolean isRemoved;

    ScriptedSnapshot(Snapshot snapshot, boolean isRemoved) {
      this.snapshot = snapshot;
      this.isRemoved = isRemoved;
      openSnapshots.incrementAndGet();
    }

    private Snapshot afterRemoval(ColumnFamily family) {
      removeIf(isRemoved, family);
      return snapshot;
    }

    @Override
    public byte @Nullable [] get(ColumnFamily family, byte[] key) {
      return afterRemoval(family).get(family, key);
    }

    @Override
    public byte[] @Nullable [] getAll(ColumnFamily family, List<byte[]> keys) {
      return afterRemoval(family).getAll(family, keys);
    }

    @Override
    public Cursor cursor(ColumnFamily family, KeyRange range) {
      cursors.incrementAndGet();
      onCursor.run();
      return afterRemoval(family).cursor(family, range);
    }

    @Override
    public void close() {
      snapshot.close();
      openSnapshots.decrementAndGet();
    }
  }

  private final class View implements RegionView {
    @Override
    public long term() {
      return 6;
    }

    @Override
    public Region region() {
      return REGION;
    }

    @Override
    public Reads reads() {
      disk.join();
      return engine;
    }

    @Override
    public Reads cachedReads() {
      return new ForwardingEngine(engine) {
        @Override
        public byte @Nullable [] get(ColumnFamily family, byte[] key) {
          if (isCold.test(Key.of(key))) {
            throw new CacheMissException();
          }
          removeIf(removesDuringRead, family);
          return super.get(family, key);
        }

        @Override
        public Cursor cursor(ColumnFamily family, KeyRange range) {
          removeIf(removesDuringRead, family);
          return super.cursor(family, range);
        }
      };
    }

    @Override
    public Snapshot snapshot() {
      return new ScriptedSnapshot(engine.snapshot(), removesDuringRead);
    }

    @Override
    public @Nullable RegionError confirm() {
      return changed;
    }

    @Override
    public GcSafePoints gcSafePoints() {
      return safePoints;
    }

    @Override
    public void countRead(byte[] key, long bytes) {
      counted.add(Key.of(key) + ": " + bytes);
    }

    @Override
    public void countRead(Key from, Key to, long bytes) {
      counted.add(from + " to " + to + ": " + bytes);
    }
  }
}
