package dev.cairn.it.combined;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.tso.Timestamps;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/// The breaks that the test has started, and what they allow a watch or a standby. Thread-safe.
final class BreakHistory {
  /// A store whose request was not answered may report its break long after the last attempt.
  private static final long LATE_REPORT = Timestamps.ofMillis(Duration.ofMinutes(3).toMillis());

  private static final long RUNNING = Long.MAX_VALUE;

  private final Map<Break, Times> started = new LinkedHashMap<>();

  /// @param before a timestamp from before the first attempt
  /// @param done one at which every replica has the effect, and PD the end
  /// @param lastEnd the latest end that PD can give it
  private record Times(long before, long done, long lastEnd) {}

  synchronized void start(Break one, long before) {
    started.put(one, new Times(before, RUNNING, RUNNING));
  }

  /// @param isPrompt whether every request succeeded at once
  synchronized void finish(Break one, long done, boolean isPrompt) {
    started.put(
        one, new Times(started.get(one).before, done, isPrompt ? done : done + LATE_REPORT));
  }

  /// Compares a consumer's data with the result of a scan that has finished. It leaves out the keys
  /// of the breaks that were not done at `knownAt`, since a break also changes reads of the past.
  synchronized Optional<String> findDifference(
      Map<String, String> copy, Map<String, String> scan, long knownAt) {
    var keys = new TreeSet<>(copy.keySet());
    keys.addAll(scan.keySet());
    started.forEach((one, times) -> {
      if (times.done > knownAt) {
        keys.removeAll(one.pairs().keySet());
      }
    });
    return keys.stream()
        .filter(key -> !Objects.equals(copy.get(key), scan.get(key)))
        .map(key -> "%s is %s, but %s in the cluster".formatted(key, copy.get(key), scan.get(key)))
        .findFirst();
  }

  /// A break that has removed keys between the two timestamps, so that no consumer can go on.
  synchronized Optional<Break> findRemoval(long from, long until) {
    return started.keySet().stream()
        .filter(one -> one.kind() != Break.Kind.IMPORT)
        .filter(one -> started.get(one).before >= from && started.get(one).done <= until)
        .findFirst();
  }

  /// Whether a break with the cause in `message` may have ended after `checkpoint`.
  synchronized boolean explains(String message, long checkpoint) {
    return started.keySet().stream()
        .anyMatch(
            one -> message.contains(one.kind().cause()) && started.get(one).lastEnd > checkpoint);
  }

  /// Checks why a consumer cannot continue after `checkpoint`. Returns true for a break, and false
  /// for GC.
  boolean assertCause(String message, long checkpoint, LongSupplier gcSafePoint) {
    if (message.contains("below the GC safe point") || message.contains("GC has passed it")) {
      assertThat(gcSafePoint.getAsLong())
          .as("the GC safe point after: %s", message)
          .isGreaterThan(checkpoint);
      return false;
    }
    assertThat(explains(message, checkpoint))
        .as("a break after checkpoint %d explains: %s%n%s", checkpoint, message, this)
        .isTrue();
    return true;
  }

  /// Checks that the data at `ts` has the effect of every break that was done by then.
  synchronized void assertEffects(Map<String, String> data, long ts) {
    started.forEach((one, times) -> {
      if (times.done <= ts) {
        assertThat(new TreeMap<>(data).subMap(one.prefix(), one.end()))
            .as("the keys of %s at %d", one, ts)
            .isEqualTo(one.kind() == Break.Kind.IMPORT ? one.pairs() : Map.of());
      }
    });
  }

  /// The checks must be able to fail.
  ///
  /// @param data that at `ts`, after all breaks
  synchronized void assertWrongResultsAreRejected(Map<String, String> data, long ts) {
    assertThat(started.keySet().stream().map(Break::kind))
        .containsAll(List.of(Break.Kind.values()));
    started.forEach((one, times) -> {
      var missed = new TreeMap<>(data);
      if (!missed.keySet().removeAll(one.pairs().keySet())) {
        missed.putAll(one.pairs());
      }
      assertThat(findDifference(missed, data, ts)).as("a copy that missed %s", one).isPresent();
      assertThat(explains(one.kind().cause(), ts + LATE_REPORT)).isFalse();
      assertThat(explains("an unknown cause", times.before)).isFalse();
    });
    assertThat(findRemoval(0, ts)).isPresent();
  }

  @Override
  public synchronized String toString() {
    return started.entrySet().stream().map(Object::toString).collect(Collectors.joining("\n"));
  }
}
