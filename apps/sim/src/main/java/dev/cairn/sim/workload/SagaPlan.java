package dev.cairn.sim.workload;

import dev.cairn.client.saga.internal.Phase;
import dev.cairn.sim.check.SagaChecker.Outcome;
import dev.cairn.sim.runtime.SeededRandom;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/// What is meant to happen to one run, and the outcomes that were reported for it.
final class SagaPlan {
  /// How the failing step fails, on every call.
  enum Failure {
    /// A business failure.
    REFUSED,
    /// The action takes effect, but its response is lost.
    RESPONSE_LOST,
    /// The action times out and arrives later, often after its cancel.
    DELAYED
  }

  final String id;
  final boolean isTcc;
  final long amount;

  /// The account of each step.
  final List<String> accounts;

  /// [SagaCrashPoint#STEPS] if no step fails.
  final int failingStep;

  final Failure failure;

  /// The crash points that it has yet to reach, in order.
  final Deque<SagaCrashPoint> crashPoints = new ArrayDeque<>();

  final Set<Outcome> reported = EnumSet.noneOf(Outcome.class);

  /// A run that reaches `target` unless something else disturbs it.
  SagaPlan(String id, SagaCrashPoint target, List<String> allAccounts, SeededRandom random) {
    int steps = SagaCrashPoint.STEPS;
    this.id = id;
    this.isTcc = target.isTcc();
    this.amount = random.between(1, 20);
    this.accounts = IntStream.range(0, steps).mapToObj(_ -> random.pick(allAccounts)).toList();
    this.failure = random.pick(List.of(Failure.values()));
    this.failingStep =
        switch (target.phase()) {
          case RUNNING ->
              random.nextBoolean(0.6) ? steps : (int) random.between(target.step(), steps - 1);
          case COMPENSATING, COMPENSATED -> (int) random.between(target.step(), steps - 1);
          case CONFIRMING, COMPLETED -> steps;
        };
    if (target.site() == SagaCrashPoint.Site.TAKEOVER) {
      crashPoints.add(
          new SagaCrashPoint(false, isTcc, true, SagaCrashPoint.Site.CALL, Phase.RUNNING, 0));
    }
    crashPoints.add(target);
  }
}
