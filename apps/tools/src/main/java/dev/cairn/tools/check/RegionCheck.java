package dev.cairn.tools.check;

import com.fasterxml.jackson.databind.JsonNode;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.client.internal.ClusterConnection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The cluster consistency check. It compares the metadata of PD and the stores until the result is
/// stable or the timeout expires, then compares the replicas' data. Single use, from one thread.
public final class RegionCheck {
  private static final Duration SCAN_INTERVAL = Duration.ofMillis(700);
  private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(2);
  private static final Duration DATA_TIMEOUT_MIN = Duration.ofSeconds(60);

  private final ClusterConnection cluster;
  private final ClusterStateCollector collector;
  private final Consumer<String> progress;
  private final Duration timeout;
  private final @Nullable Long regionId;
  private final AtomicLong lastProgressNanos = new AtomicLong(System.nanoTime());

  /// The result, as text and as JSON.
  ///
  /// @param isConsistent whether no problem was found
  public record Result(boolean isConsistent, List<String> lines, JsonNode json) {
    /// Copies the list.
    public Result {
      lines = List.copyOf(lines);
    }
  }

  /// Creates a check.
  ///
  /// @param timeout how long to wait for PD and the stores to agree, and for each response
  /// @param regionId a Region ID, or null for all Regions
  public RegionCheck(
      ClusterConnection cluster,
      Consumer<String> progress,
      Duration timeout,
      @Nullable Long regionId) {
    this.collector = new ClusterStateCollector(cluster, timeout);
    this.cluster = cluster;
    this.progress = progress;
    this.timeout = timeout;
    this.regionId = regionId;
  }

  /// Runs the check; `withData` also compares the replicas' data and looks for damaged keys.
  public Result run(boolean withData) {
    return run(withData, false);
  }

  /// Runs the whole check, and repairs the damaged keys of the Regions whose replicas match.
  public Result runAndRepair() {
    return run(true, true);
  }

  private Result run(boolean withData, boolean repairs) {
    var filter = new TransientProblemFilter();
    var view = scanUntilStable(filter);
    var problems = new ArrayList<>(filter.certain());
    var compared =
        new ConsistencyReport.Coverage(view.regions().size(), view.stores().size(), 0, 0, 0);
    if (withData) {
      var data = newDataCheck(view);
      var unmatched = data.run(done -> reportProgress(done, view.regions().size(), "compared"));
      problems.addAll(unmatched);
      problems.addAll(checkRecords(view, unmatched, repairs));
      compared =
          new ConsistencyReport.Coverage(
              view.regions().size(),
              view.stores().size(),
              data.regions(),
              data.replicas(),
              data.pairs());
    }
    var report = new ConsistencyReport(compared, problems, filter.unconfirmed());
    return new Result(report.isConsistent(), report.lines(), report.json());
  }

  private ClusterView scanUntilStable(TransientProblemFilter filter) {
    long startNanos = System.nanoTime();
    while (true) {
      var view = collector.collect(regionId);
      long now = System.nanoTime();
      if (regionId != null && isUnknown(view, regionId)) {
        throw new CairnException(
            ErrorCode.REQUEST_FAILED, "neither PD nor any store knows Region " + regionId);
      }
      filter.recordScan(RegionMetadataCheck.problems(view, regionId == null), now);
      if (filter.isDecided() || now - startNanos >= timeout.toNanos()) {
        return view;
      }
      if (isProgressDue()) {
        progress.accept("  PD and the stores do not agree yet; checking again");
      }
      ReplicaDataCheck.pause(SCAN_INTERVAL);
    }
  }

  private static boolean isUnknown(ClusterView view, long region) {
    return view.regions().isEmpty()
        && view.stores().values().stream().allMatch(store -> view.peer(store.id(), region) == null);
  }

  private ReplicaDataCheck newDataCheck(ClusterView view) {
    var byStore =
        view.stores().values().stream()
            .collect(
                Collectors.toMap(
                    ClusterView.StoreView::id, store -> collector.debug(store.address())));
    Function<Long, StoreDebugClient> debug =
        store -> {
          var known = byStore.get(store);
          if (known == null) {
            throw new IllegalStateException("store " + store + " is not in the view");
          }
          return known;
        };

    return new ReplicaDataCheck(view, debug, collector::region, dataTimeout());
  }

  private Duration dataTimeout() {
    return timeout.compareTo(DATA_TIMEOUT_MIN) > 0 ? timeout : DATA_TIMEOUT_MIN;
  }

  /// Leaves out the Regions of `unmatched`, where a follower may have what the leader lacks, and
  /// those in a flashback, which refuse reads.
  private List<Problem> checkRecords(ClusterView view, List<Problem> unmatched, boolean repairs) {
    var skipped = unmatched.stream().map(Problem::region).collect(Collectors.toSet());
    var regions =
        view.regions().stream()
            .map(ClusterView.PdRegion::region)
            .filter(region -> !skipped.contains(region.id()) && region.flashback() == 0)
            .toList();
    return new RecordCheck(cluster, dataTimeout(), repairs, progress)
        .run(regions, done -> reportProgress(done, regions.size(), "checked for damaged keys"));
  }

  private void reportProgress(long done, int all, String step) {
    if (done < all && isProgressDue()) {
      progress.accept(String.format("  %,d of %,d Regions %s", done, all, step));
    }
  }

  private boolean isProgressDue() {
    long last = lastProgressNanos.get();
    long now = System.nanoTime();
    return now - last >= PROGRESS_INTERVAL.toNanos() && lastProgressNanos.compareAndSet(last, now);
  }
}
