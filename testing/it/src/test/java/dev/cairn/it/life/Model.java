package dev.cairn.it.life;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/// The states that one cluster has had, and what a restore of each time may therefore hold.
///
/// A restore never has a change that began after its time. It must have:
///
/// | change | from |
/// |---|---|
/// | transactional | its acknowledgement |
/// | raw | the next flush or full backup, because a store dates it with a delay that has no bound |
/// | raw, with a paused log | its acknowledgement, unless the restore is declared incomplete |
/// | of a keyspace | the next flush or full backup |
final class Model {
  private static final long NEVER = Long.MAX_VALUE;

  private final List<Version> versions = new ArrayList<>();

  private record Version(
      State state, long beginTs, long endTs, long savedTs, boolean isLogPaused) {}

  Model(State initial) {
    versions.add(new Version(initial, 0, 0, 0, false));
  }

  State current() {
    return versions.getLast().state();
  }

  /// Records a change that happened between two timestamps.
  void changed(State state, long beginTs, long endTs, boolean isLogPaused) {
    versions.add(new Version(state, beginTs, endTs, NEVER, isLogPaused));
  }

  /// Records that a flush or a full backup had saved the current state by `ts`.
  void saved(long ts) {
    var last = versions.removeLast();
    versions.add(
        new Version(
            last.state(),
            last.beginTs(),
            last.endTs(),
            Math.min(ts, last.savedTs()),
            last.isLogPaused()));
  }

  /// For a restore of `ts`.
  Expectation at(long ts, boolean isIncomplete) {
    return expect(ts, last(version -> version.savedTs() <= ts), isIncomplete);
  }

  /// For a restore of the latest time, which chose `ts`. It must have all that was ever saved.
  Expectation latest(long ts) {
    return expect(ts, last(version -> version.savedTs() != NEVER), false);
  }

  private Expectation expect(long ts, int saved, boolean isIncomplete) {
    int begun = Math.max(saved, last(version -> version.beginTs() <= ts));
    int ended = Math.max(saved, last(version -> version.endTs() <= ts));
    int unlogged = Math.max(saved, last(version -> version.isLogPaused() && version.endTs() <= ts));
    var states = versions.stream().map(Version::state).toList();
    return new Expectation(
        states.subList(ended, begun + 1),
        states.subList(isIncomplete ? saved : unlogged, begun + 1),
        states.subList(saved, begun + 1),
        states.subList(begun + 1, states.size()));
  }

  private int last(Predicate<Version> matches) {
    return IntStream.range(0, versions.size())
        .filter(i -> matches.test(versions.get(i)))
        .max()
        .orElse(0);
  }
}
