package dev.cairn.it.life;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What a cluster may hold. Each list has consecutive states, oldest first, and each key or
/// keyspace must be as in one of them.
///
/// @param later the states whose new keyspaces a restore may add
record Expectation(List<State> txn, List<State> raw, List<State> keyspaces, List<State> later) {
  static Expectation exactly(State state) {
    return new Expectation(List.of(state), List.of(state), List.of(state), List.of());
  }

  /// One line for each wrong keyspace and key.
  List<String> differences(State actual) {
    var lines = new TreeSet<String>();
    var states = Stream.of(txn, raw, keyspaces, List.of(actual)).flatMap(List::stream).toList();
    for (var state : states) {
      for (var name : state.keyspaces().keySet()) {
        compare("keyspace " + name, actual, statesOf(name), one -> one.keyspaces().get(name))
            .ifPresent(lines::add);
      }
      for (var key : state.pairs().keySet()) {
        if (actual.enabled().contains(key.keyspace())) {
          var allowed = key.kind() == State.Kind.RAW ? raw : txn;
          compare(key.toString(), actual, allowed, one -> one.pairs().get(key))
              .ifPresent(lines::add);
        }
      }
    }
    return List.copyOf(lines);
  }

  private List<State> statesOf(String keyspace) {
    return keyspaces.getFirst().keyspaces().containsKey(keyspace)
        ? keyspaces
        : Stream.concat(keyspaces.stream(), later.stream()).toList();
  }

  private static Optional<String> compare(
      String subject,
      State actual,
      List<State> allowed,
      Function<State, @Nullable Object> property) {
    Function<State, String> text = state -> Objects.toString(property.apply(state), "absent");
    var values = allowed.stream().map(text).distinct().toList();
    if (values.contains(text.apply(actual))) {
      return Optional.empty();
    }
    var line =
        "%s is %s, not %s".formatted(subject, text.apply(actual), String.join(" or ", values));
    return Optional.of(line.replace(Workload.PADDING, "..."));
  }
}
