package dev.cairn.sim.workload;

import dev.cairn.sim.check.Complaint;
import dev.cairn.sim.check.LeaseCheck;
import dev.cairn.sim.check.RevisionCheck;
import dev.cairn.sim.check.RevisionCheck.Answer;
import dev.cairn.sim.check.RevisionCheck.Change;
import dev.cairn.sim.check.WatchCheck;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The history of the etcd workloads of one run.
final class EtcdEvidence {
  private final List<Answer> answers = new ArrayList<>();
  private final List<WatchCheck.Watched> watches = new ArrayList<>();
  private final List<LeaseCheck.Ending> endings = new ArrayList<>();

  void add(Answer answer) {
    answers.add(answer);
  }

  void add(WatchCheck.Watched watched) {
    watches.add(watched);
  }

  void add(LeaseCheck.Ending ending) {
    endings.add(ending);
  }

  Optional<Complaint> complaint() {
    List<Change> changes = answers.stream().flatMap(answer -> answer.shown().stream()).toList();
    return RevisionCheck.complain(answers)
        .or(() -> WatchCheck.complain(watches, changes))
        .or(() -> LeaseCheck.complain(endings));
  }
}
