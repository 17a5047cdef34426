package dev.cairn.server.feature.backup;

import dev.cairn.engine.replicated.ForwardingKv;
import dev.cairn.engine.replicated.Mutation;
import dev.cairn.engine.replicated.RegionContext;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.engine.replicated.ReplicatedKv;
import dev.cairn.engine.replicated.WriteCommand;
import dev.cairn.engine.replicated.WriteListener;
import dev.cairn.engine.replicated.WriteOutcome;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/// Keeps other writes away from raw keys while a restore or an undo checks and writes them. Raw
/// writes take no latches of their own, and an ingest cannot be conditional.
///
/// Each side first registers and then looks for the other, so at least one of them backs off.
/// Thread-safe; never blocks.
final class RestoreLatches implements ForwardingKv {
  static final RegionError BUSY =
      new RegionError.ServerBusy("a client writes the same key as a restore or an undo", 50);

  /// A large table keeps the writing threads apart.
  private static final int RUNNING_WRITES_EXPECTED = 4096;

  private final ReplicatedKv kv;
  private final List<Latch> latched = new CopyOnWriteArrayList<>();
  private final Set<RunningWrite> running = ConcurrentHashMap.newKeySet(RUNNING_WRITES_EXPECTED);

  /// The keys of one request. They must not change once it is acquired.
  interface Latch {
    boolean isWrittenBy(List<? extends Mutation> mutations);
  }

  RestoreLatches(ReplicatedKv kv) {
    this.kv = kv;
  }

  @Override
  public ReplicatedKv kv() {
    return kv;
  }

  /// For the writes that hold a latch.
  ReplicatedKv unlatched() {
    return kv;
  }

  /// Returns false if a running write changes one of the keys.
  boolean tryAcquire(Latch pairs) {
    latched.add(pairs);
    if (running.stream().anyMatch(write -> pairs.isWrittenBy(write.mutations))) {
      release(pairs);
      return false;
    }
    return true;
  }

  void release(Latch pairs) {
    latched.remove(pairs);
  }

  @Override
  public void write(RegionContext context, WriteCommand command, WriteListener listener) {
    List<Mutation> mutations =
        switch (command) {
          case WriteCommand.Mutate mutate -> mutate.mutations();
          case WriteCommand.Guarded guarded -> guarded.changes().mutations();
          case WriteCommand.CompareAndSwap swap ->
              List.of(new Mutation.Put(swap.family(), swap.key(), swap.value()));
          case WriteCommand.CollectGarbage _,
              WriteCommand.DeleteExpired _,
              WriteCommand.Flashback _ ->
              List.of();
        };
    new RunningWrite(mutations, listener).start(done -> kv.write(context, command, done));
  }

  @Override
  public void ingest(RegionContext context, List<Mutation.Put> pairs, WriteListener listener) {
    new RunningWrite(pairs, listener).start(done -> kv.ingest(context, pairs, done));
  }

  private final class RunningWrite implements WriteListener {
    private final List<? extends Mutation> mutations;
    private final WriteListener listener;

    RunningWrite(List<? extends Mutation> mutations, WriteListener listener) {
      this.mutations = mutations;
      this.listener = listener;
    }

    void start(Consumer<WriteListener> write) {
      running.add(this);
      for (var pairs : latched) {
        if (pairs.isWrittenBy(mutations)) {
          accept(new WriteOutcome.Refused(BUSY));
          return;
        }
      }
      try {
        write.accept(this);
      } catch (RuntimeException bug) {
        running.remove(this);
        throw bug;
      }
    }

    @Override
    public void proposed() {
      listener.proposed();
    }

    @Override
    public void accept(WriteOutcome outcome) {
      running.remove(this);
      listener.accept(outcome);
    }
  }
}
