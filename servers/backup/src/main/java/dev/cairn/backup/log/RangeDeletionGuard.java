package dev.cairn.backup.log;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.replicated.ForwardingKv;
import dev.cairn.engine.replicated.Mutation;
import dev.cairn.engine.replicated.ReadOutcome;
import dev.cairn.engine.replicated.RegionContext;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.engine.replicated.ReplicatedKv;
import dev.cairn.engine.replicated.WriteCommand;
import dev.cairn.engine.replicated.WriteListener;
import dev.cairn.engine.replicated.WriteOutcome;
import dev.cairn.mvcc.history.BreakRecorder.OpenBreak;
import dev.cairn.mvcc.history.BreakRecordingKv;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// While the cluster has a log backup task, surrounds each deletion of all versions in a range with
/// two flushes, because it leaves nothing that a later initial scan could find. The first saves the
/// versions and the second the deletion. Its break in history says whether that has succeeded.
/// Thread-safe.
public final class RangeDeletionGuard implements ForwardingKv {
  private static final long BACKOFF_MILLIS = 1000;
  private static final RegionError NOT_LOGGED =
      new RegionError.Undetermined(
          "the range deletion is applied but not in the log backup; check 'cairn log status'");

  private final BreakRecordingKv kv;
  private volatile @Nullable LogBackupWorker worker;

  public RangeDeletionGuard(BreakRecordingKv kv) {
    this.kv = kv;
  }

  @Override
  public ReplicatedKv kv() {
    return kv;
  }

  public void attach(LogBackupWorker started) {
    worker = started;
  }

  @Override
  public void write(RegionContext context, WriteCommand command, WriteListener listener) {
    var range = mayHaveTask() ? deletedRange(command) : null;
    if (range == null) {
      kv.write(context, command, listener);
      return;
    }
    afterFlush(
        () -> kv.write(context, command, listener),
        attached -> deleteAndFlush(attached, range, context, command, listener),
        error -> listener.accept(new WriteOutcome.Refused(error)));
  }

  /// The same for `destroy`, which is not an ordinary write. An event in the log replaces the
  /// second flush.
  public void destroyRange(
      KeyRange range,
      BiConsumer<KeyRange, Consumer<@Nullable RegionError>> destroy,
      Consumer<@Nullable RegionError> done) {
    Runnable withoutTask =
        () ->
            kv.destroyRange(
                range, destroy, (error, open) -> endThen(open, 0, () -> done.accept(error)));
    if (!mayHaveTask()) {
      withoutTask.run();
      return;
    }
    afterFlush(
        withoutTask,
        attached ->
            kv.destroyRange(
                range,
                destroy,
                (error, open) -> {
                  if (error == null) {
                    recordDestroyed(attached, range, open, done);
                  } else {
                    endThen(open, 0, () -> done.accept(error));
                  }
                }),
        error -> done.accept(error));
  }

  private static void endThen(OpenBreak open, long loggedBy, Runnable next) {
    var _ = open.end(loggedBy).thenRun(next);
  }

  private static void recordDestroyed(
      LogBackupWorker attached,
      KeyRange range,
      OpenBreak open,
      Consumer<@Nullable RegionError> done) {
    long task = attached.runningTask();
    var _ =
        attached
            .recordDestroyed(range)
            .whenComplete((_, failure) -> {
              var error =
                  failure == null
                      ? null
                      : new RegionError.Undetermined(
                          "the range is destroyed, but that is not in the log backup yet; send it again: "
                              + LogSession.describe(failure));
              endThen(open, failure == null ? task : 0, () -> done.accept(error));
            });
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
      KeyRange range,
      RegionContext context,
      WriteCommand command,
      WriteListener listener) {
    long task = attached.runningTask();
    var watch = attached.deletions().watch(range);
    kv.deleteRange(
        range,
        done -> writeIfSubscribed(attached, context, command, done),
        (error, open) -> {
          if (error != null && !(error instanceof RegionError.Undetermined)) {
            watch.close();
            listener.accept(new WriteOutcome.Refused(error));
            return;
          }
          var _ =
              attached
                  .forceFlushWaiting()
                  .thenAccept(results -> {
                    boolean taskEnded = results.isEmpty();
                    if (taskEnded || results.getFirst().success() || !attached.isRunning()) {
                      watch.close();
                    }
                    var ended =
                        watch
                            .afterNextFlush()
                            .thenCompose(isFlushed -> open.end(isFlushed ? task : 0));
                    if (taskEnded || watch.isFlushed()) {
                      var _ = ended.thenRun(() -> listener.accept(BreakRecordingKv.outcome(error)));
                    } else {
                      listener.accept(new WriteOutcome.Refused(error == null ? NOT_LOGGED : error));
                    }
                  });
        });
  }

  /// The Region may have split, merged or come to this store since the first flush. The log would
  /// miss a deletion in it, which would end the task.
  private void writeIfSubscribed(
      LogBackupWorker attached,
      RegionContext context,
      WriteCommand command,
      WriteListener listener) {
    kv.read(
        context,
        outcome -> {
          switch (outcome) {
            case ReadOutcome.Refused(var error) -> listener.accept(new WriteOutcome.Refused(error));
            case ReadOutcome.Granted(var view) ->
                attached.checkSubscribed(
                    view.region(),
                    () -> kv.kv().write(context, command, listener),
                    () ->
                        listener.accept(
                            new WriteOutcome.Refused(busy("its Region is being scanned"))));
          }
        });
  }

  private static @Nullable KeyRange deletedRange(WriteCommand command) {
    if (command instanceof WriteCommand.Mutate(var mutations, _)) {
      for (var mutation : mutations) {
        var range = BreakRecordingKv.deletedRange(mutation);
        if (range != null) {
          return range;
        }
      }
    }
    return null;
  }

  @Override
  public void ingest(RegionContext context, List<Mutation.Put> pairs, WriteListener listener) {
    kv.ingest(context, pairs, listener);
  }
}
