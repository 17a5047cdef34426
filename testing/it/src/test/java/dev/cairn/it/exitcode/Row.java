package dev.cairn.it.exitcode;

import java.util.EnumSet;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Consumer;

/// A command line, and what must be true if it exits with 0.
///
/// @param line the arguments without the connection flags; see [Target] for the variables
/// @param observation judges the cluster and the command's output, without using a command
/// @param preparation runs just before the command, and needs only PD
record Row(
    String line,
    BiPredicate<ClusterObserver, String> observation,
    Consumer<ClusterObserver> preparation,
    Set<Trait> traits) {

  enum Trait {
    /// It changes the cluster, so a viewer may not run it.
    CHANGES,
    /// It waits for minutes, or until it is interrupted, whatever `--timeout` says.
    RETRIES_LONG,
    /// It rightly fails if the machine pauses at the wrong moment.
    SENSITIVE_TO_PAUSES
  }

  static Row report(String line, BiPredicate<ClusterObserver, String> isTrue) {
    return new Row(line, isTrue, _ -> {}, Set.of());
  }

  static Row change(String line, BiPredicate<ClusterObserver, String> hasHappened) {
    return report(line, hasHappened).with(Trait.CHANGES);
  }

  Row given(Consumer<ClusterObserver> step) {
    return new Row(line, observation, step, traits);
  }

  Row with(Trait trait) {
    var all = EnumSet.of(trait);
    all.addAll(traits);
    return new Row(line, observation, preparation, all);
  }

  boolean has(Trait trait) {
    return traits.contains(trait);
  }
}
