package dev.cairn.cli.cluster;

import dev.cairn.base.env.Clock;
import dev.cairn.cluster.plan.Instance;
import dev.cairn.cluster.plan.Observation;
import dev.cairn.cluster.plan.Step;
import dev.cairn.rpc.channel.Deadline;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;

/// Expires when nothing new has happened for a time: no new step, and no new state of a drain, an
/// eviction, a copy or the encryption of files. A server that keeps crashing is no progress.
final class ProgressTimeout {
  private final Duration timeout;
  private final Clock clock;
  private final Set<String> reached = new HashSet<>();
  private Deadline deadline;

  ProgressTimeout(Duration timeout, Clock clock) {
    this.timeout = timeout;
    this.clock = clock;
    this.deadline = Deadline.in(timeout, clock);
  }

  boolean hasExpired(Step step, Observation seen) {
    boolean isNew = !(step instanceof Step.Wait) && reached.add(step.text());
    isNew |= reached.add("Regions that lack a replica: " + seen.cluster().underReplicated());
    for (var server : seen.cluster().servers()) {
      isNew |=
          reached.add(
              server.key()
                  + " "
                  + server.removal()
                  + " "
                  + (server.isEvicted() ? server.leaders() : 0));
    }
    for (var instance : seen.instances()) {
      if (instance.state() == Instance.State.RUNNING
          && !seen.problem(instance.server()).isEmpty()) {
        isNew |=
            !instance.detail().isEmpty()
                && reached.add(instance.server().name() + " " + instance.detail());
      }
    }
    if (isNew) {
      deadline = Deadline.in(timeout, clock);
    }
    return deadline.expired();
  }
}
