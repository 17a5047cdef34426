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
  private static final Duration LOOK_INTERVAL = Duration.ofMillis(700);
  private static final Duration SAY_INTERVAL = Duration.ofSeconds(2);
  private static final Duration DATA_PATIENCE_MIN = Duration.ofSeconds(60);

  private final Survey survey;
  private final Consumer<String> progress;
  private final Duration patience;
  private final @Nullable Long only;
  private final AtomicLong saidNanos = new AtomicLong(System.nanoTime());

  /// The result, as text and as JSON.
  ///
  /// @param isWell whether no problem was found
  public record Answer(boolean isWell, List<String> lines, JsonNode json) {
    /// Copies the list.
    public Answer {
      lines = List.copyOf(lines);
    }
  }

  /// Creates a check.
  ///
  /// @param patience how long to wait for PD and the stores to agree, and for each response
  /// @param only a Region ID, or null for all Regions
  public RegionCheck(
      ClusterConnection cluster,
      Consumer<String> progress,
      Duration patience,
      @Nullable Long only) {
    this.survey = new Survey(cluster, patience);
    this.progress = progress;
    this.patience = patience;
    this.only = only;
  }

  /// Runs the check; `withData` also compares the replicas' data.
  public Answer run(boolean withData) {
    var persistence = new Persistence();
    var view = look(persistence);
    var problems = new ArrayList<>(persistence.certain());
    var compared = new Verdict.Extent(view.regions().size(), view.stores().size(), 0, 0, 0);
    if (withData) {
      var data = data(view);
      problems.addAll(data.run(done -> say(done, view.regions().size())));
      compared =
          new Verdict.Extent(
              view.regions().size(),
              view.stores().size(),
              data.regions(),
              data.replicas(),
              data.pairs());
    }
    var verdict = new Verdict(compared, problems, persistence.passing());
    return new Answer(verdict.isWell(), verdict.lines(), verdict.json());
  }

  private ClusterView look(Persistence persistence) {
    long begun = System.nanoTime();
    while (true) {
      var view = survey.look(only);
      long now = System.nanoTime();
      if (only != null && isUnknown(view, only)) {
        throw new CairnException(
            ErrorCode.REQUEST_FAILED, "neither PD nor any store knows Region " + only);
      }
      persistence.look(MapCheck.problems(view, only == null), now);
      if (persistence.isDecided() || now - begun >= patience.toNanos()) {
        return view;
      }
      if (isTimeToSay()) {
        progress.accept("  PD and the stores do not agree yet; checking again");
      }
      pause();
    }
  }

  private static boolean isUnknown(ClusterView view, long region) {
    return view.regions().isEmpty()
        && view.stores().values().stream().allMatch(store -> view.peer(store.id(), region) == null);
  }

  private DataCheck data(ClusterView view) {
    var byStore =
        view.stores().values().stream()
            .collect(
                Collectors.toMap(
                    ClusterView.StoreView::id, store -> survey.debug(store.address())));
    Function<Long, StoreDebug> debug =
        store -> {
          var known = byStore.get(store);
          if (known == null) {
            throw new IllegalStateException("store " + store + " is not in the view");
          }
          return known;
        };
    var longest = patience.compareTo(DATA_PATIENCE_MIN) > 0 ? patience : DATA_PATIENCE_MIN;
    return new DataCheck(view, debug, survey::region, longest);
  }

  private void say(long done, int all) {
    if (done < all && isTimeToSay()) {
      progress.accept(String.format("  %,d of %,d Regions compared", done, all));
    }
  }

  private boolean isTimeToSay() {
    long said = saidNanos.get();
    long now = System.nanoTime();
    return now - said >= SAY_INTERVAL.toNanos() && saidNanos.compareAndSet(said, now);
  }

  private static void pause() {
    try {
      Thread.sleep(LOOK_INTERVAL);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", interrupted);
    }
  }
}
