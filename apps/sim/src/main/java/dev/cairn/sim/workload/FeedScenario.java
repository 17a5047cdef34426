package dev.cairn.sim.workload;

import dev.cairn.base.history.HistoryBreak;
import dev.cairn.sim.check.CommitHistory;
import java.util.List;
import java.util.Objects;

/// Two watches, of all keys and of a range that begins and ends inside Regions, while transactions
/// run and GC follows the watches. The breaks in history of a run lie in the first range, and
/// sometimes in both. A third watch follows raw keys. In the end the watches must catch up and
/// agree with the writers.
public final class FeedScenario {
  private final CommitHistory written = new CommitHistory();
  private final Workload.Client client;
  private final List<WatchWorkload> watches;
  private final RawWriteLog rawWrites = new RawWriteLog();
  private final RawWatchWorkload rawWatch;
  private List<HistoryBreak> openBreaks = List.of();
  private long end = Long.MAX_VALUE;
  private int finished;

  FeedScenario(Workload.Client first, Workload.Client second, Workload.Client third) {
    this.client = first;
    this.watches =
        List.of(new WatchWorkload(first, "", "~"), new WatchWorkload(second, "a/txn2", "c/txn3"));
    start(first, watches.getFirst());
    start(second, watches.getLast());
    this.rawWatch = new RawWatchWorkload(third, rawWrites);
    Objects.requireNonNull(third.machine().process())
        .spawn(
            "raw watch",
            () -> {
              rawWatch.run(() -> end);
              finished++;
            });
  }

  private void start(Workload.Client owner, WatchWorkload watch) {
    Objects.requireNonNull(owner.machine().process())
        .spawn(
            "watch",
            () -> {
              watch.run(() -> end);
              watch.compareWith(written);
              finished++;
            });
  }

  Workload newWriter(Workload.Client writer) {
    return new BackupTxnWorkload(writer, written);
  }

  Workload newRawWriter(Workload.Client writer) {
    return new RawFeedWriter(writer, rawWrites);
  }

  Workload newGcWorkload(Workload.Client collector) {
    return new GcWorkload(
        collector,
        safePoint ->
            client
                .cluster()
                .advanceGcSafePoint(
                    watches.stream()
                        .mapToLong(WatchWorkload::checkpoint)
                        .reduce(safePoint, Math::min)));
  }

  int commits() {
    return written.commitTimestamps().size();
  }

  /// Call it once the writers have stopped. The watches end after all breaks have.
  public void finish() {
    Objects.requireNonNull(client.machine().process())
        .spawn(
            "finish",
            () -> {
              while (end == Long.MAX_VALUE) {
                client.think();
                var open = client.session().callPd(pd -> pd.breaks().open());
                openBreaks = open.orElse(openBreaks);
                if (open.isPresent() && openBreaks.isEmpty()) {
                  end = new SimTxnCluster(client, false).timestamp().orElse(Long.MAX_VALUE);
                }
              }
            });
  }

  public boolean isDone() {
    return finished == watches.size() + 1;
  }

  public String progress() {
    return watches.stream().map(WatchWorkload::describe).toList()
        + ", "
        + rawWatch.describe()
        + ", end "
        + end
        + ", open breaks "
        + openBreaks;
  }
}
