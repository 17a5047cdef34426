package dev.cairn.tools.drill;

import dev.cairn.client.internal.ClusterConnection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// One round of a drill: users get to work, something is struck, all wait until users notice
/// nothing of it any more, what was struck is mended, and what users wrote is read. For one thread,
/// once.
final class Round {
  private static final Duration CALM_MAX = Duration.ofSeconds(60);

  /// A cluster and its users.
  ///
  /// @param writers connections of those who write
  /// @param others connections of all others
  /// @param places where users write
  /// @param within how long it may take until users notice nothing any more
  /// @param show takes lines about what happens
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

  /// Runs it.
  ///
  /// @param name different for each
  Figures run(String name, Site site) {
    try (var load = new Load(scene.writers, scene.others, scene.places, name, writes);
        var clocks = new Timestamps(scene.others, timestamps)) {
      awaitFlow("before anything was struck", CALM_MAX);
      site.awaitRest();
      writes.forget();
      timestamps.forget();
      var leaders = Duration.ZERO;
      String what;
      try (var watch = new Watch(scene.others, scene.places, writes, scene.show)) {
        what = site.strike(new Strike(scene.others, watch, scene.show));
        awaitFlow("after that", scene.within);
        if (!Health.await(scene.within, watch.table()::isSettled)) {
          problems.add("PD did not hear in time of a new leader for every Region");
        }
        leaders = watch.table().longest();
        site.mend();
        awaitFlow("when all was mended", CALM_MAX);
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

  /// Waits until users have written in every place, and PD has given out a timestamp, since now.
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
          "%s, users could not write everywhere or had no timestamps for %d s"
              .formatted(when, atMost.toSeconds()));
    }
  }
}
