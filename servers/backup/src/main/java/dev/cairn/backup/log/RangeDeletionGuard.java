package dev.cairn.backup.log;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.replicated.Mutation;
import dev.cairn.engine.replicated.ReadOutcome;
import dev.cairn.engine.replicated.RegionContext;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.engine.replicated.ReplicatedKv;
import dev.cairn.engine.replicated.WriteCommand;
import dev.cairn.engine.replicated.WriteListener;
import dev.cairn.engine.replicated.WriteOutcome;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// While the cluster has a log backup task, surrounds each deletion of all versions in a range with
/// two flushes, because it leaves nothing that a later initial scan could find. The first saves the
/// versions and the second the deletion. Thread-safe.
public final class RangeDeletionGuard implements ReplicatedKv {
  private static final long BACKOFF_MILLIS = 1000;

  private final ReplicatedKv kv;
  private volatile @Nullable LogBackupWorker worker;

  public RangeDeletionGuard(ReplicatedKv kv) {
    this.kv = kv;
  }

  public void attach(LogBackupWorker started) {
    worker = started;
  }

  @Override
  public void write(RegionContext context, WriteCommand command, WriteListener listener) {
    var start = mayHaveTask() ? startOfDeletedVersions(command) : null;
    if (start == null) {
      kv.write(context, command, listener);
      return;
    }
    afterFlush(
        () -> kv.write(context, command, listener),
        attached -> deleteAndFlush(attached, start, context, command, listener),
        error -> listener.accept(new WriteOutcome.Refused(error)));
  }

  /// The same for `destroy`, which bypasses Raft. An event in the log replaces the second flush.
  public void destroyRange(
      KeyRange range,
      BiConsumer<KeyRange, Consumer<@Nullable RegionError>> destroy,
      Consumer<@Nullable RegionError> done) {
    if (!mayHaveTask()) {
      destroy.accept(range, done);
      return;
    }
    afterFlush(
        () -> destroy.accept(range, done),
        attached ->
            destroy.accept(
                range,
                error -> {
                  if (error == null) {
                    recordDestroyed(attached, range, done);
                  } else {
                    done.accept(error);
                  }
                }),
        error -> done.accept(error));
  }

  private static void recordDestroyed(
      LogBackupWorker attached, KeyRange range, Consumer<@Nullable RegionError> done) {
    var _ =
        attached
            .recordDestroyed(range)
            .whenComplete((_, failure) ->
                done.accept(
                    failure == null
                        ? null
                        : new RegionError.Undetermined(
                            "the range is destroyed, but that is not in the log backup yet; send it again: "
                                + LogSession.describe(failure))));
  }

  private boolean mayHaveTask() {
    var attached = worker;
    return attached == null || attached.mayHaveTask();
  }

  private void afterFlush(
      Runnable withoutTask, Consumer<LogBackupWorker> onFlushed, Consumer<RegionError> onFailure) {
    var attached = worker;
    if (attached == null) {
      onFailure.accept(busy("the store is starting"));
      return;
    }
    var _ =
        attached
            .forceFlushWaiting()
            .thenAccept(results -> {
              if (results.isEmpty()) {
                withoutTask.run();
              } else if (results.getFirst().success()) {
                onFlushed.accept(attached);
              } else {
                onFailure.accept(busy(results.getFirst().error()));
              }
            });
  }

  private static RegionError busy(String cause) {
    return new RegionError.ServerBusy(
        "a range deletion needs a flush of the log backup: " + cause, BACKOFF_MILLIS);
  }

  private void deleteAndFlush(
      LogBackupWorker attached,
      Key start,
      RegionContext context,
      WriteCommand command,
      WriteListener listener) {
    var watch = attached.deletions().watch(start);
    kv.write(
        context,
        command,
        outcome -> {
          if (outcome instanceof WriteOutcome.Refused) {
            watch.close();
            listener.accept(outcome);
            return;
          }
          var _ =
              attached
                  .forceFlushWaiting()
                  .thenAccept(results -> {
                    watch.close();
                    boolean taskEnded = results.isEmpty();
                    var reason =
                        "the range deletion is applied but not in the log backup yet; send it again";
                    listener.accept(
                        taskEnded || watch.isFlushed()
                            ? outcome
                            : new WriteOutcome.Refused(new RegionError.Undetermined(reason)));
                  });
        });
  }

  private static @Nullable Key startOfDeletedVersions(WriteCommand command) {
    if (command instanceof WriteCommand.Mutate(var mutations, _)) {
      for (var mutation : mutations) {
        if (mutation instanceof Mutation.DeleteRange(var family, var start, var end)
            && family == ColumnFamily.WRITE) {
          // An empty range deletes nothing and is not recorded.
          return end.length == 0 || Key.of(start).compareTo(Key.of(end)) < 0 ? Key.of(start) : null;
        }
      }
    }
    return null;
  }

  @Override
  public boolean ingestsFiles() {
    return kv.ingestsFiles();
  }

  @Override
  public void ingest(RegionContext context, List<Mutation.Put> pairs, WriteListener listener) {
    kv.ingest(context, pairs, listener);
  }

  @Override
  public void read(RegionContext context, Consumer<ReadOutcome> callback) {
    kv.read(context, callback);
  }

  @Override
  public @Nullable RegionError redirect(long region) {
    return kv.redirect(region);
  }
}
