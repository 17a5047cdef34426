package dev.cairn.functions.run;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.env.Loops;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.testing.ManualClock;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Reads;
import dev.cairn.engine.Snapshot;
import dev.cairn.engine.memory.MemoryEngine;
import dev.cairn.engine.memory.MemoryOptions;
import dev.cairn.engine.replicated.Epoch;
import dev.cairn.engine.replicated.Mutation;
import dev.cairn.engine.replicated.RawFormat;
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
import dev.cairn.functions.StoreFunction;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import kvproto.cairnpb.FunctionCall;

/// A scheduler over one Region in memory, with a pool that the test drains.
public final class TestRegion implements ReplicatedKv, RegionView, Loops.Pool {
  final List<WriteCommand> entries = new ArrayList<>();
  final FunctionScheduler scheduler;
  final List<Key> expired = new ArrayList<>();
  Runnable beforeApply = () -> {};
  int receiptsMax = Integer.MAX_VALUE;
  final ManualClock clock = new ManualClock();
  private final MemoryEngine engine =
      new MemoryEngine(SystemEnv.create().disk(), MemoryOptions.WITHOUT_WAL);
  private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
  private final KeyFormat keys;

  public TestRegion(RawFormat format) {
    keys = new KeyFormat(format, 100, HiddenPairs.NONE, () -> true);
    scheduler =
        new FunctionScheduler(
            this,
            this,
            keys,
            clock,
            bug -> {
              throw bug;
            });
  }

  /// Runs a function on the keys from `a` to `m`, and returns its result or its error.
  public String run(StoreFunction function, ByteString argument) {
    var result = submit(function, FunctionCall.newBuilder().setArgument(argument));
    drain();
    return result.getNow(null);
  }

  CompletableFuture<String> submit(StoreFunction function, FunctionCall.Builder input) {
    var result = new CompletableFuture<String>();
    scheduler.submit(
        new RegionContext(1, 1, 1, region().epoch(), 0, false),
        new Call(
            "f",
            function,
            List.of(new KeyRange(wire("a"), wire("m"))),
            input.build(),
            "shop",
            expired::add,
            null),
        () -> false,
        outcome ->
            result.complete(
                switch (outcome) {
                  case CallOutcome.Returned(var value) -> value.getValue().toStringUtf8();
                  case CallOutcome.Failed(var reason, _) -> "failed: " + reason;
                  case CallOutcome.Refused(var error) -> error.message();
                }));
    return result;
  }

  void drain() {
    while (!tasks.isEmpty()) {
      tasks.removeFirst().run();
    }
  }

  public void put(String key, String value) {
    try (var batch = engine.batch()) {
      batch.put(
          ColumnFamily.DEFAULT,
          keys.toStored(wire(key)).bytes(),
          keys.format().encode(value.getBytes(UTF_8), 0));
      engine.write(batch);
    }
  }

  public String get(String key) {
    byte[] value = engine.get(ColumnFamily.DEFAULT, keys.toStored(wire(key)).bytes());
    return value == null ? null : new String(keys.format().value(value), UTF_8);
  }

  private Key wire(String key) {
    return Key.of("r123".substring(0, keys.prefixBytes()) + key);
  }

  @Override
  public void write(RegionContext context, WriteCommand command, WriteListener listener) {
    var write = (WriteCommand.Guarded) command;
    assertThat(context.readTerm()).isEqualTo(term());
    if (write.receipts().size() > receiptsMax) {
      listener.accept(new WriteOutcome.Refused(new RegionError.EntryTooLarge(1, 2, 1)));
      return;
    }
    entries.add(command);
    beforeApply.run();
    boolean isUnchanged = write.reads().isUnchangedIn(engine);
    try (var batch = engine.batch()) {
      write
          .receipts()
          .forEach(receipt ->
              batch.put(
                  ColumnFamily.RAFT, Receipt.inSlot(1, receipt.key()).bytes(), receipt.value()));
      for (var change : write.changes().mutations()) {
        if (change instanceof Mutation.Put(var family, var key, var value)) {
          batch.put(family, key, value);
        } else {
          batch.delete(ColumnFamily.DEFAULT, ((Mutation.Delete) change).key());
        }
      }
      if (isUnchanged) {
        engine.write(batch);
      }
    }
    listener.accept(new WriteOutcome.Swapped(isUnchanged, null));
  }

  @Override
  public void read(RegionContext context, Consumer<ReadOutcome> callback) {
    callback.accept(new ReadOutcome.Granted(this));
  }

  @Override
  public Region region() {
    return new Region(1, KeyRange.ALL, new Epoch(1, 1), List.of());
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
  public RegionError confirm() {
    return null;
  }

  @Override
  public boolean tryExecute(Runnable task) {
    return tasks.add(task);
  }

  @Override
  public void close() {
    engine.close();
  }
}
