package dev.cairn.tools.drill;

import dev.cairn.client.internal.ClusterConnection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// One round of a drill: starts clients, injects the fault, waits until service resumes, reverts
/// the fault, and verifies the data. Single use, from one thread.
final class Round {
  private static final Duration CALM_MAX = Duration.ofSeconds(60);

  /// The settings shared by all rounds.
  ///
  /// @param others the connection for everything but writes
  /// @param places the key prefixes that clients write to
  /// @param within how long service may take to resume
  /// @param show receives progress lines
  record Scene(
      ClusterConnection writers,
      ClusterConnection others,
      List<String> places,
      Duration within,
      Consumer<String> show) {}

  private final Scene scene;
  private final Standstills writes = new Standstills();
  private final Standstills timestamps = new Standstills();
  private final List<String> problems = new ArrayList<>();

  Round(Scene scene) {
    this.scene = scene;
  }

  /// Runs the round; `name` must be unique.
  Figures run(String name, Site site) {
    try (var load = new Load(scene.writers, scene.others, scene.places, name, writes);
        var clocks = new Timestamps(scene.others, timestamps)) {
      awaitFlow("before the fault", CALM_MAX);
      site.awaitRest();
      writes.forget();
      timestamps.forget();
      var leaders = Duration.ZERO;
      String what;
      try (var watch = new Watch(scene.others, scene.places, writes, scene.show)) {
        what = site.strike(new Strike(scene.others, watch, scene.show));
        awaitFlow("after the fault", scene.within);
        if (!Health.await(scene.within, watch.table()::isSettled)) {
          problems.add("PD did not learn of a new leader for every Region in time");
        }
        leaders = watch.table().longest();
        site.mend();
        awaitFlow("after the fault was reverted", CALM_MAX);
      }
      long now = System.nanoTime();
      var stood = writes.longest(now);
      var without = timestamps.longest(now);
      load.stopAndCheck();
      site.compareReplicas();
      load.removeAll();
      problems.addAll(load.problems());
      problems.addAll(clocks.problems());
      return new Figures(
          what, leaders, stood, without, load.acknowledged(), load.errors(), problems);
    }
  }

  /// Waits for a new successful write under every prefix and a new timestamp.
  private void awaitFlow(String when, Duration atMost) {
    long now = System.nanoTime();
    boolean flows =
        Health.await(
            atMost,
            () ->
                timestamps.goesOnSince(Timestamps.NAME, now)
                    && scene.places.stream().allMatch(place -> writes.goesOnSince(place, now)));
    if (!flows) {
      problems.add(
          "%s, some writes or timestamp requests did not succeed for %d s"
              .formatted(when, atMost.toSeconds()));
    }
  }
}
