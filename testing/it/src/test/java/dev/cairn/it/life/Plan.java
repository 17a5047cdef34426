package dev.cairn.it.life;

import dev.cairn.client.ApiVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// A sequence of steps and the cluster that it runs on. It depends only on the seed.
record Plan(long seed, ApiVersion apiVersion, int stores, List<Step> steps) {
  private static final int STEPS = 7;

  /// Three stores cost far more than one.
  private static final int THREE_STORES_ONE_IN = 20;

  static Plan of(long seed) {
    var random = new SplittableRandom(seed);
    var apiVersion = random.nextInt(3) == 0 ? ApiVersion.V1 : ApiVersion.V2;
    int stores = random.nextInt(THREE_STORES_ONE_IN) == 0 ? 3 : 1;
    var steps = new ArrayList<Step>();
    while (steps.size() < STEPS) {
      var choices =
          Stream.of(Step.values())
              .filter(step -> isPossible(step, apiVersion, steps))
              .flatMap(step -> Stream.generate(() -> step).limit(step.weight))
              .toList();
      steps.add(choices.get(random.nextInt(choices.size())));
    }
    return new Plan(seed, apiVersion, stores, List.copyOf(steps));
  }

  private static boolean isPossible(Step step, ApiVersion apiVersion, List<Step> before) {
    boolean isPaused = isInEffect(before, Step.PAUSE_LOG, Step::endsPause);
    boolean hasCopy =
        isInEffect(
            before, Step.TAKE_COPY, one -> one.replacesCluster() || one == Step.GO_BACK_TO_COPY);
    return switch (step) {
      case CREATE_KEYSPACE, ARCHIVE_KEYSPACE -> apiVersion == ApiVersion.V2;
      case PAUSE_LOG, DELETE_TXN_RANGE, DESTROY_TXN_RANGE -> !isPaused;
      case RESUME_LOG -> isPaused;
      case TAKE_COPY -> !hasCopy && before.size() < STEPS - 1;
      case GO_BACK_TO_COPY -> hasCopy;
      default -> true;
    };
  }

  private static boolean isInEffect(List<Step> steps, Step start, Predicate<Step> end) {
    return steps.reversed().stream().takeWhile(end.negate()).anyMatch(start::equals);
  }
}
