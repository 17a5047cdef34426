package dev.cairn.sim.workload;

import dev.cairn.sim.check.Anomaly;
import dev.cairn.sim.check.EtcdLeaseChecker;
import dev.cairn.sim.check.EtcdRevisionChecker;
import dev.cairn.sim.check.EtcdRevisionChecker.Change;
import dev.cairn.sim.check.EtcdRevisionChecker.RevisionResponse;
import dev.cairn.sim.check.EtcdWatchChecker;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The history of the etcd workloads of one run.
final class EtcdHistory {
  private final List<RevisionResponse> responses = new ArrayList<>();
  private final List<EtcdWatchChecker.WatchHistory> watches = new ArrayList<>();
  private final List<EtcdLeaseChecker.Expiry> expiries = new ArrayList<>();

  void add(RevisionResponse response) {
    responses.add(response);
  }

  void add(EtcdWatchChecker.WatchHistory watch) {
    watches.add(watch);
  }

  void add(EtcdLeaseChecker.Expiry expiry) {
    expiries.add(expiry);
  }

  Optional<Anomaly> findAnomaly() {
    List<Change> changes =
        responses.stream().flatMap(response -> response.changes().stream()).toList();
    return EtcdRevisionChecker.findAnomaly(responses)
        .or(() -> EtcdWatchChecker.findAnomaly(watches, changes))
        .or(() -> EtcdLeaseChecker.findAnomaly(expiries));
  }
}
