package dev.cairn.sim.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.sim.fault.FaultKind;
import dev.cairn.sim.node.ClusterTopology;
import dev.cairn.sim.node.Mutant;
import dev.cairn.sim.node.Violation;
import dev.cairn.sim.workload.WorkloadKind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Checks that the simulator detects every mutant, by an invariant that [Detector] names for it.
@ExtendWith(QuietLogsExtension.class)
final class MutantsTest {
  private static final Logger log = LoggerFactory.getLogger(MutantsTest.class);

  /// The whole runs without a mutant that have passed. Many mutants share one.
  private static final Set<SimulationSettings> cleanRuns = ConcurrentHashMap.newKeySet();

  /// Enough for a mutant that needs no coincidence of faults.
  private static final Duration SHORT_RUN = Duration.ofSeconds(20);

  /// The mutants of the default tier, which the first few seeds detect.
  static final Set<Mutant> QUICK =
      EnumSet.of(
          Mutant.ACK_BEFORE_QUORUM,
          Mutant.APPLIED_AHEAD_OF_DATA,
          Mutant.MERGE_WITHOUT_TAIL,
          Mutant.PENDING_HIDDEN,
          Mutant.LOCK_SKIPPED,
          Mutant.CLEANUP_UNCHECKED);

  /// The number of seeds, from seed 1, within which a mutant must be detected, and the faults that
  /// expose it. If few seeds detect a mutant, change its scenario or add an invariant.
  private record Bound(int seeds, Set<FaultKind> faults) {}

  private static Bound bound(Mutant mutant) {
    return switch (mutant) {
      case NONE -> throw new IllegalArgumentException("NONE is not a mutant");
      case ACK_BEFORE_QUORUM -> new Bound(10, Set.of(FaultKind.KILL, FaultKind.PARTITION));
      case LEASE_TOO_LONG ->
          new Bound(10, Set.of(FaultKind.PARTITION, FaultKind.TRANSFER, FaultKind.PAUSE));
      case LEASE_NOT_AWAITED -> new Bound(10, Set.of(FaultKind.RESET));
      case OWN_TIMEOUT_ONLY ->
          new Bound(
              60,
              Set.of(FaultKind.PARTITION, FaultKind.ONE_WAY, FaultKind.RESET, FaultKind.TRANSFER));

      case VOTE_NOT_PERSISTED -> new Bound(10, Set.of(FaultKind.KILL));
      case APPLIED_AHEAD_OF_DATA -> new Bound(10, Set.of(FaultKind.POWER, FaultKind.KILL));
      case SNAPSHOT_WITHOUT_TAIL -> new Bound(10, Set.of(FaultKind.WIPE, FaultKind.MEMBERSHIP));
      case STALE_READ_AFTER_TRANSFER -> new Bound(10, Set.of(FaultKind.TRANSFER));
      case CHILD_BEFORE_DATA ->
          new Bound(10, Set.of(FaultKind.SPLIT, FaultKind.KILL, FaultKind.POWER));
      case SPLIT_NOT_REPLAYED ->
          new Bound(20, Set.of(FaultKind.SPLIT, FaultKind.KILL, FaultKind.POWER));
      case MERGE_WITHOUT_TAIL -> new Bound(10, Set.of(FaultKind.MERGE, FaultKind.SPLIT));
      case EPOCH_NOT_CHECKED ->
          new Bound(
              30, Set.of(FaultKind.SPLIT, FaultKind.MERGE, FaultKind.SLOW_DISK, FaultKind.KILL));
      case INGEST_WITHOUT_FILE -> new Bound(10, Set.of(FaultKind.KILL, FaultKind.PARTITION));
      case TOMBSTONE_FORGOTTEN -> new Bound(10, Set.of(FaultKind.MEMBERSHIP));
      case NEVER_WAKES -> new Bound(50, Set.of(FaultKind.WIPE));
      case TSO_RESET -> new Bound(10, Set.of(FaultKind.PD_KILL, FaultKind.WALL_CLOCK));
      case ETCD_WITHOUT_LEASE -> new Bound(30, Set.of(FaultKind.PD_CUT, FaultKind.PAUSE));
      case ETCD_BEFORE_QUORUM -> new Bound(30, Set.of(FaultKind.PD_KILL, FaultKind.PD_CUT));
      case WATCH_FORGETS, ETCD_LEASE_SHORT -> new Bound(10, Set.of(FaultKind.PD_KILL));
      case PENDING_HIDDEN -> new Bound(10, Set.of(FaultKind.WIPE));
      case NEVER_GIVEN_UP -> new Bound(10, Set.of(FaultKind.SPLIT_WISH));
      case COMMIT_TOO_EARLY, LOCK_SKIPPED, READS_UNKNOWN, READ_WITHOUT_LOCK, PAST_NOT_OVER ->
          new Bound(30, Set.of());
      case CONFIRM_BEFORE_READ ->
          new Bound(60, Set.of(FaultKind.SLOW_READ, FaultKind.MEMBERSHIP, FaultKind.SHUFFLE));
      case SAFE_POINT_IGNORED -> new Bound(10, Set.of());
      case UNDETERMINED_AS_STALE -> new Bound(100, Set.of(FaultKind.ONE_WAY));
      case TRANSFER_WAITS_FOR_LEADER -> new Bound(40, Set.of(FaultKind.IO_HANG));
      case GUARD_NOT_ASKED -> new Bound(90, Set.of());
      case LOCKS_LEFT_BEHIND -> new Bound(30, Set.of(FaultKind.TRANSFER));
      case PAST_FORGOTTEN ->
          new Bound(30, Set.of(FaultKind.KILL, FaultKind.PAUSE, FaultKind.RESTART));
      case RECORDS_MISSED, LOCKS_MISSED, SHED_BUT_APPLIED, CLEANUP_UNCHECKED ->
          new Bound(30, Set.of());
      case FLUSH_ANSWERS_EARLY, CHECKPOINT_AHEAD_OF_DATA -> new Bound(20, Set.of());
      case NO_INITIAL_SCAN -> new Bound(20, Set.of(FaultKind.TRANSFER, FaultKind.KILL));
      case SAGA_NOT_FENCED, EARLY_CANCEL_FORGOTTEN, SAGA_WITHOUT_BARRIER -> new Bound(5, Set.of());
      case FEED_VALUE_LOST, FEED_RESOLVED_EARLY, FEED_ROLLBACK_LOST -> new Bound(20, Set.of());
      case BREAK_AFTER_EFFECT, BREAK_ENDS_EARLY -> new Bound(20, Set.of());
      case BREAKS_FORGOTTEN -> new Bound(40, Set.of(FaultKind.PD_KILL));
      case ABANDONED_BREAK_DROPPED -> new Bound(60, Set.of());
      case LOG_IGNORES_BREAKS -> new Bound(40, Set.of(FaultKind.TRANSFER, FaultKind.KILL));
      case LOCK_NOT_GUARDED, RECEIPT_LOST, READS_UNCHECKED -> new Bound(5, Set.of());
      case READS_NOT_VALIDATED, RANGES_NOT_VALIDATED -> new Bound(20, Set.of());
      case ROLLBACK_LOST -> new Bound(30, Set.of(FaultKind.LOSS, FaultKind.PAUSE));
    };
  }

  /// The seed at which the search starts, because it is known to detect the mutant. It only saves
  /// time: if it stops detecting, the search goes on through all seeds of the bound.
  private static int firstSeed(Mutant mutant) {
    return switch (mutant) {
      case ETCD_BEFORE_QUORUM,
          WATCH_FORGETS,
          ETCD_LEASE_SHORT,
          COMMIT_TOO_EARLY,
          READ_WITHOUT_LOCK,
          CONFIRM_BEFORE_READ,
          UNDETERMINED_AS_STALE,
          FLUSH_ANSWERS_EARLY,
          FEED_RESOLVED_EARLY,
          CLEANUP_UNCHECKED,
          CHECKPOINT_AHEAD_OF_DATA ->
          2;
      case TSO_RESET, NEVER_WAKES, TRANSFER_WAITS_FOR_LEADER, ROLLBACK_LOST -> 3;
      case BREAK_AFTER_EFFECT -> 4;
      case INGEST_WITHOUT_FILE, BREAKS_FORGOTTEN, SHED_BUT_APPLIED -> 5;
      case LOCKS_LEFT_BEHIND, ABANDONED_BREAK_DROPPED, LOG_IGNORES_BREAKS -> 6;
      case OWN_TIMEOUT_ONLY, ETCD_WITHOUT_LEASE -> 7;
      case GUARD_NOT_ASKED -> 9;
      default -> 1;
    };
  }

  private static SimulationSettings scenario(Mutant mutant) {
    var settings = SimulationSettings.of(1).with(mutant);
    if (mutant == Mutant.NEVER_WAKES) {
      // More Regions than the clients have keys, so that some hibernate.
      return settings
          .with(ClusterTopology.withDefaults(3, ClusterTopology.REGIONS_MAX))
          .withLength(SHORT_RUN);
    }
    if (mutant == Mutant.EPOCH_NOT_CHECKED) {
      // All keys start in one Region, so that its splits overlap many writes.
      return settings.with(ClusterTopology.withDefaults(3, 1)).withLength(Duration.ofSeconds(30));
    }
    // GC takes time to remove a version that a reader needs.
    boolean isShort =
        Set.of(WorkloadKind.TXN, WorkloadKind.SERIALIZABLE).contains(settings.workload())
            && bound(mutant).faults().isEmpty()
            && mutant != Mutant.SAFE_POINT_IGNORED;
    return isShort ? settings.withLength(SHORT_RUN) : settings;
  }

  static Stream<Mutant> remaining() {
    return Arrays.stream(Mutant.values())
        .filter(mutant -> mutant != Mutant.NONE && !QUICK.contains(mutant));
  }

  @ParameterizedTest
  @FieldSource("QUICK")
  void aQuickMutantIsDetected(Mutant mutant) {
    assertCleanWithoutTheMutant(assertDetected(mutant));
  }

  @Tag("soak")
  @ParameterizedTest
  @MethodSource("remaining")
  void everyOtherMutantIsDetectedByASeedThatIsCleanWithoutIt(Mutant mutant) {
    assertCleanWithoutTheMutant(assertDetected(mutant));
  }

  private static SimulationResult assertDetected(Mutant mutant) {
    var result = search(mutant);
    log.info(
        "{} is detected by seed {}: {}",
        mutant.label(),
        result.settings().seed(),
        result.violation().orElseThrow().invariant());
    return result;
  }

  /// The same seed must pass the point at which the mutant was detected.
  private static void assertCleanWithoutTheMutant(SimulationResult result) {
    var control = result.settings().with(Mutant.NONE);
    long detectedNanos = result.stats().virtualNanos();
    if (cleanRuns.contains(control)) {
      return;
    }
    if (detectedNanos < control.length().toNanos()) {
      SimulationAssertions.assertNoViolation(Simulation.runPast(control, detectedNanos));
    } else {
      SimulationAssertions.assertNoViolation(Simulation.run(control, null));
      cleanRuns.add(control);
    }
  }

  /// The first run in which one of the mutant's invariants is violated.
  private static SimulationResult search(Mutant mutant) {
    var bound = bound(mutant);
    var settings = scenario(mutant).with(bound.faults());
    var others = new ArrayList<String>();
    for (int tried = 0; tried < bound.seeds(); tried++) {
      long seed = (firstSeed(mutant) - 1L + tried) % bound.seeds() + 1;
      var result = Simulation.run(settings.with(seed), null);
      var violation = result.violation();
      if (violation.filter(found -> Detector.detects(mutant, found)).isPresent()) {
        return result;
      }
      violation.ifPresent(
          found -> others.add(seed + ": " + found.invariant() + ": " + found.description()));
    }
    throw new AssertionError(
        "%s is not caught by %s within %d seeds; other violations, by seed: %s"
            .formatted(mutant, Detector.of(mutant), bound.seeds(), others));
  }

  @ParameterizedTest
  @EnumSource(names = "NONE", mode = EnumSource.Mode.EXCLUDE)
  void aMereCrashDetectsNoMutant(Mutant mutant) {
    assertThat(List.of(Detector.STORE_FAILURE, "no unexpected exception"))
        .map(invariant -> new Violation(invariant, "store1: NullPointerException", List.of()))
        .noneMatch(crash -> Detector.detects(mutant, crash));
  }

  /// G2 is the class of write skew and phantoms, which snapshot isolation allows.
  @Tag("full")
  @ParameterizedTest
  @EnumSource(names = {"READS_NOT_VALIDATED", "RANGES_NOT_VALIDATED"})
  void onlyValidationPreventsWriteSkewAndPhantoms(Mutant mutant) {
    var result = assertDetected(mutant);
    assertThat(result.violation().orElseThrow().invariant()).startsWith("G2");
    assertCleanWithoutTheMutant(result);
  }

  @Test
  void anotherMutantsInvariantDoesNotCount() {
    var overlap = new Violation("leases never overlap", "two stores hold a lease", List.of());
    assertThat(Detector.detects(Mutant.LEASE_TOO_LONG, overlap)).isTrue();
    assertThat(Detector.detects(Mutant.ACK_BEFORE_QUORUM, overlap)).isFalse();
  }

  @Test
  void everyMutantHasAUniqueLabel() {
    assertThat(Arrays.stream(Mutant.values()).map(Mutant::label)).doesNotHaveDuplicates();
  }
}
