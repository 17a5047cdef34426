package dev.cairn.mvcc;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.engine.Reads;
import dev.cairn.engine.Snapshot;
import dev.cairn.engine.memory.MemoryEngine;
import dev.cairn.engine.memory.MemoryOptions;
import dev.cairn.engine.replicated.DiskUsage;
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
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One unreplicated Region that applies writes immediately, or when the test says so.
final class DirectKv implements ReplicatedKv {
  final MemoryEngine engine =
      new MemoryEngine(SystemEnv.create().disk(), MemoryOptions.WITHOUT_WAL);
  KeyRange range = KeyRange.ALL;
  long term = 5;
  DiskUsage diskUsage = DiskUsage.NORMAL;

  /// The error that invalidates the Region during a read.
  @Nullable RegionError change;

  private long flashback;
  private @Nullable List<Runnable> held;

  /// Queues writes until [#applyWrites].
  void holdWrites() {
    held = new ArrayList<>();
  }

  void applyWrites() {
    var waiting = held == null ? List.<Runnable>of() : held;
    held = null;
    waiting.forEach(Runnable::run);
  }

  /// Simulates losing and regaining leadership.
  void regainLeadership() {
    term += 2;
  }

  private Region region() {
    return new Region(1, range, new Epoch(1, 1), List.of(), flashback);
  }

  @Override
  public void read(RegionContext context, Consumer<ReadOutcome> ready) {
    ready.accept(new ReadOutcome.Granted(view()));
  }

  RegionView view() {
    return new View(region(), term, engine, change);
  }

  @Override
  public void write(RegionContext context, WriteCommand command, WriteListener done) {
    if (command.addsData() && diskUsage.compareTo(context.diskAtMost()) > 0) {
      done.accept(new WriteOutcome.Refused(new RegionError.DiskFull(List.of(1L), "disk is full")));
      return;
    }
    Runnable write = () -> done.accept(apply(context, command));
    if (held == null) {
      write.run();
    } else {
      held.add(write);
      done.proposed();
    }
  }

  private WriteOutcome apply(RegionContext context, WriteCommand command) {
    if (command instanceof WriteCommand.Flashback(long startTs, boolean begins)) {
      flashback = begins ? startTs : 0;
      return WriteOutcome.Applied.INSTANCE;
    }
    var changes = (WriteCommand.Mutate) command;
    if (changes.flashback() != flashback) {
      return new WriteOutcome.Refused(new RegionError.FlashbackNotPrepared(1));
    }
    if (context.readTerm() != 0 && context.readTerm() != term) {
      return new WriteOutcome.Refused(new RegionError.StaleCommand());
    }
    put(changes.mutations());
    return WriteOutcome.Applied.INSTANCE;
  }

  void put(List<Mutation> mutations) {
    try (var batch = engine.batch()) {
      for (var mutation : mutations) {
        switch (mutation) {
          case Mutation.Put(var family, var key, var value) -> batch.put(family, key, value);
          case Mutation.Delete(var family, var key) -> batch.delete(family, key);
          case Mutation.DeleteRange _ -> throw new AssertionError("transactions delete no ranges");
        }
      }
      engine.write(batch);
    }
  }

  private record View(Region region, long term, MemoryEngine engine, @Nullable RegionError confirm)
      implements RegionView {
    @Override
    public Reads reads() {
      return engine;
    }

    @Override
    public Snapshot snapshot() {
      return engine.snapshot();
    }
  }
}
