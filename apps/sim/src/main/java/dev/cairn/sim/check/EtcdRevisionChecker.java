package dev.cairn.sim.check;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Checks etcd revisions: none is assigned twice, and a request never sees a lower revision than
/// one that completed before it began.
public final class EtcdRevisionChecker {
  private EtcdRevisionChecker() {}

  /// A revision's change to one key. An empty `value` is a deletion.
  public record Change(long revision, String key, Optional<String> value) {
    String identity() {
      return revision + " " + key;
    }

    @Override
    public String toString() {
      return "revision %d: %s is %s".formatted(revision, key, value.orElse("deleted"));
    }
  }

  /// One response. Times are nanoseconds of one shared clock.
  ///
  /// @param revision the revision in the response header
  /// @param createdRevision whether this request created that revision
  /// @param changes the changes that the response reveals
  public record RevisionResponse(
      int client,
      long invokedAt,
      long completedAt,
      long revision,
      boolean createdRevision,
      List<Change> changes) {
    public RevisionResponse {
      changes = List.copyOf(changes);
    }
  }

  private record ObservedChange(Change change, RevisionResponse source) {}

  /// Returns an anomaly for the first two responses that conflict.
  public static Optional<Anomaly> findAnomaly(List<RevisionResponse> responses) {
    return findDuplicate(responses).or(() -> findRegression(responses));
  }

  private static Optional<Anomaly> findDuplicate(List<RevisionResponse> responses) {
    var creators = new HashMap<Long, RevisionResponse>();
    var observedChanges = new HashMap<String, ObservedChange>();
    for (var response : responses) {
      var other =
          response.createdRevision() ? creators.putIfAbsent(response.revision(), response) : null;
      for (var change : response.changes()) {
        var known =
            observedChanges.putIfAbsent(change.identity(), new ObservedChange(change, response));
        if (known != null && !known.change().equals(change)) {
          other = known.source();
        }
      }
      if (other != null) {
        return findAnomaly("a revision is assigned once", other, response);
      }
    }
    return Optional.empty();
  }

  private static Optional<Anomaly> findRegression(List<RevisionResponse> responses) {
    var byInvocation = new ArrayList<>(responses);
    byInvocation.sort(Comparator.comparingLong(RevisionResponse::invokedAt));
    var byCompletion = new ArrayList<>(responses);
    byCompletion.sort(Comparator.comparingLong(RevisionResponse::completedAt));
    int completed = 0;
    @Nullable RevisionResponse newest = null;
    for (var response : byInvocation) {
      while (byCompletion.get(completed).completedAt() < response.invokedAt()) {
        var earlier = byCompletion.get(completed++);
        newest = newest == null || earlier.revision() > newest.revision() ? earlier : newest;
      }
      if (newest != null
          && response.revision() < newest.revision() + (response.createdRevision() ? 1 : 0)) {
        return findAnomaly("revisions increase", newest, response);
      }
    }
    return Optional.empty();
  }

  private static Optional<Anomaly> findAnomaly(
      String invariant, RevisionResponse one, RevisionResponse other) {
    return Optional.of(
        new Anomaly(
            invariant,
            "revisions %d and %d contradict each other".formatted(one.revision(), other.revision()),
            List.of(one.toString(), other.toString())));
  }
}
