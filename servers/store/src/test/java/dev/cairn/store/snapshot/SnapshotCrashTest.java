package dev.cairn.store.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.engine.memory.MemoryEngine;
import dev.cairn.engine.memory.MemoryOptions;
import dev.cairn.engine.replicated.Region;
import dev.cairn.store.region.ApplyState;
import dev.cairn.store.region.LocalPeerState;
import dev.cairn.store.region.LocalPeerState.Phase;
import dev.cairn.store.region.LocalStateStorage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Crashes snapshot apply at each step in turn, with and without an existing peer. A restart must
/// find the old state, the new state, or an `APPLYING` marker to resume from.
final class SnapshotCrashTest {
  private static final Path DATA = Path.of("/data");
  private static final Path SNAP = DATA.resolve("snap");
  private static final Path HOME = SNAP.resolve("apply");

  /// A crash scenario.
  ///
  /// @param after whether the crashing step completed
  /// @param losesUnsynced whether the disk loses unsynced changes
  /// @param hasOld whether a peer existed before
  private record CrashScenario(boolean after, boolean losesUnsynced, boolean hasOld) {}

  /// A store with one snapshot to apply, and its state that survives a crash.
  private static final class TestStore {
    private final CrashScenario scenario;
    private final CrashInjector injector = new CrashInjector();
    private final CrashDisk disk = new CrashDisk(injector);
    private final SnapshotHeader header;
    private MemoryEngine memory = new MemoryEngine(disk, MemoryOptions.WITHOUT_WAL);

    TestStore(CrashScenario scenario) throws IOException {
      this.scenario = scenario;
      disk.createDirectories(SNAP);
      disk.syncDirectory(Path.of("/"));
      disk.syncDirectory(DATA);
      header = receive("received");
      SnapshotFixture.put(memory, SnapshotFixture.AROUND, Phase.NORMAL, SnapshotFixture.NEIGHBOUR);
      if (scenario.hasOld()) {
        SnapshotFixture.put(memory, SnapshotFixture.OLD_DATA, Phase.NORMAL, SnapshotFixture.OLD);
      }
    }

    /// Builds the snapshot on another engine and stores its files as a receiver would.
    SnapshotHeader receive(String name) throws IOException {
      var source = new MemoryEngine(disk, MemoryOptions.WITHOUT_WAL);
      SnapshotFixture.put(
          source,
          SnapshotFixture.withNeighbour(SnapshotFixture.NEW_DATA),
          Phase.NORMAL,
          SnapshotFixture.NEW);
      var built = new SnapshotBuilder(source, disk).build(1, DATA.resolve(name)).orElseThrow();
      disk.syncDirectory(DATA);
      source.close();
      return SnapshotHeader.decode(built.files().header());
    }

    private SnapshotInstaller installer() {
      return new SnapshotInstaller(new CrashInjectingEngine(memory, injector), disk, HOME);
    }

    /// Returns whether the install completed without a crash.
    boolean install(String received, int crashAt) throws IOException {
      injector.arm(crashAt, scenario.after());
      @Nullable Region old = scenario.hasOld() ? SnapshotFixture.OLD : null;
      var replaced = new SnapshotInstaller.Replaced(old, List.of());
      try {
        installer()
            .install(
                List.of(
                    new SnapshotInstaller.Installation(
                        header,
                        SnapshotFixture.AFTER,
                        SnapshotFixture.PEER,
                        replaced,
                        DATA.resolve(received))));
        return true;
      } catch (CrashInjector.SimulatedCrash _) {
        restart();
        return false;
      } finally {
        injector.disarm();
      }
    }

    boolean resume(int crashAt) throws IOException {
      var state = LocalStateStorage.peer(memory, 1).orElseThrow();
      injector.arm(crashAt, scenario.after());
      try {
        installer().resume(state);
        return true;
      } catch (CrashInjector.SimulatedCrash _) {
        restart();
        return false;
      } finally {
        injector.disarm();
      }
    }

    private void restart() {
      injector.disarm();
      memory = memory.crash();
      disk.crash(scenario.losesUnsynced());
    }

    /// Whether the apply must be resumed. Asserts that a partial state never looks complete.
    boolean mustResume() {
      var state = LocalStateStorage.peer(memory, 1);
      if (state.isPresent() && state.get().phase() == Phase.APPLYING) {
        assertThat(state.get().region()).isEqualTo(SnapshotFixture.NEW);
        assertThat(state.get().peerId()).isEqualTo(SnapshotFixture.PEER);
        assertThat(LocalStateStorage.applied(memory, 1)).isEqualTo(ApplyState.NONE);
        var around = new TreeMap<>(SnapshotFixture.of(memory));
        around.keySet().retainAll(SnapshotFixture.AROUND.keySet());
        assertThat(around).isEqualTo(SnapshotFixture.AROUND);
        return true;
      }
      if (state.isPresent() && state.get().region().equals(SnapshotFixture.NEW)) {
        assertIsNew();
      } else {
        assertIsOld();
      }
      return false;
    }

    void assertIsNew() {
      assertThat(LocalStateStorage.peer(memory, 1))
          .contains(new LocalPeerState(Phase.NORMAL, SnapshotFixture.NEW, SnapshotFixture.PEER));
      assertThat(LocalStateStorage.applied(memory, 1)).isEqualTo(SnapshotFixture.AFTER);
      assertThat(SnapshotFixture.of(memory))
          .isEqualTo(SnapshotFixture.withNeighbour(SnapshotFixture.NEW_DATA));
    }

    private void assertIsOld() {
      var data = scenario.hasOld() ? SnapshotFixture.OLD_DATA : new TreeMap<String, String>();
      assertThat(SnapshotFixture.of(memory)).isEqualTo(SnapshotFixture.withNeighbour(data));
      assertThat(LocalStateStorage.peer(memory, 1).isPresent()).isEqualTo(scenario.hasOld());
      assertThat(LocalStateStorage.applied(memory, 1))
          .isEqualTo(scenario.hasOld() ? SnapshotFixture.BEFORE : ApplyState.NONE);
    }

    /// Asserts that the new state survives a restart and that no files remain.
    void assertIsDone() throws IOException {
      restart();
      assertIsNew();
      installer().deleteLeftovers();
      assertThat(disk.list(HOME)).isEmpty();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "false, false, false",
    "false, false, true",
    "false, true, false",
    "false, true, true",
    "true, false, false",
    "true, false, true",
    "true, true, false",
    "true, true, true"
  })
  void aCrashAtAnyStepLeavesTheOldStateTheNewStateOrAResumableMarker(
      boolean after, boolean losesUnsynced, boolean hasOld) throws IOException {
    var scenario = new CrashScenario(after, losesUnsynced, hasOld);
    int resumes = 0;
    int step = 0;
    boolean completed = false;
    while (!completed) {
      step++;
      var store = new TestStore(scenario);
      completed = store.install("received", step);
      if (completed) {
        store.assertIsNew();
      } else if (store.mustResume()) {
        resumes++;
        assertThat(store.resume(0)).isTrue();
        store.assertIsDone();
      } else if (!LocalStateStorage.peer(store.memory, 1)
          .map(LocalPeerState::region)
          .equals(java.util.Optional.of(SnapshotFixture.NEW))) {
        // The leader sends another snapshot; leftovers of the first must not block it.
        store.receive("again");
        assertThat(store.install("again", 0)).isTrue();
        store.assertIsDone();
      }
    }
    assertThat(step).as("steps of an installation").isGreaterThan(40);
    assertThat(resumes).as("crashes with the marker set").isGreaterThan(20);
  }

  @ParameterizedTest
  @CsvSource({"false, true", "true, false"})
  void aCrashDuringResumeCanBeResumedAgain(boolean after, boolean losesUnsynced)
      throws IOException {
    var scenario = new CrashScenario(after, losesUnsynced, true);
    // The first step with the marker set, a middle one, and one of the last.
    for (int first : stepsWithMarker(scenario)) {
      int second = 0;
      boolean completed = false;
      while (!completed) {
        second++;
        var store = new TestStore(scenario);
        assertThat(store.install("received", first)).isFalse();
        completed = store.resume(second);
        if (!completed && store.mustResume()) {
          assertThat(store.resume(0)).isTrue();
        }
        store.assertIsNew();
      }
      assertThat(second).as("steps of a resume").isGreaterThan(20);
    }
  }

  private static List<Integer> stepsWithMarker(CrashScenario scenario) throws IOException {
    var marked = new java.util.ArrayList<Integer>();
    boolean completed = false;
    for (int step = 1; !completed; step++) {
      var store = new TestStore(scenario);
      completed = store.install("received", step);
      if (!completed && store.mustResume()) {
        marked.add(step);
      }
    }
    return List.of(marked.getFirst(), marked.get(marked.size() / 2), marked.getLast());
  }
}
