package dev.cairn.tools.replicate;

import dev.cairn.client.error.RejectedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/// What `--status` and `--verify` say about a standby.
///
/// @param lines for standard output; those of keyspaces with a problem come first
/// @param warnings what the operator has to know or do
public record Inspection(boolean isHealthy, List<String> lines, List<String> warnings) {
  private static final Duration POLL = Duration.ofMillis(100);

  /// The time that a running replicator gets to copy a new definition.
  private static final Duration DEFINITIONS_LAG = Duration.ofSeconds(3);

  private static final String NEVER_COPIED =
      "old versions, commit timestamps, and PD's settings, tokens, rules, resource groups and etcd keys";

  /// The status, as far as the standby knows it. Throws [RejectedException] if it is no standby.
  public static Inspection of(Site standby) {
    var statuses = statuses(standby);
    if (standby.hasAllKeyspaces()) {
      standby.definitions().getKeyspacesList().stream()
          .filter(DefinitionCopy::isArchivedOnPrimary)
          .forEach(meta -> statuses.remove(meta.getName()));
    }
    var warnings = new ArrayList<String>();
    if (statuses.values().stream().anyMatch(StandbyStatus::needsPrimaryCheck)) {
      warnings.add(
          "the primary's GC or a change outside transactions may have passed the standby; add --from to check that");
    }
    var problems =
        findRawKeyProblems(
            standby,
            statuses,
            _ ->
                Optional.of(
                    "raw keys are not copied; add --from to check that the standby lacks none"));
    return describe(standby, statuses, problems, warnings);
  }

  /// The status, with what the primary knows of the chance to resume. Writes nothing.
  public static Inspection of(Replication replication) {
    var standby = replication.standby();
    var statuses = statuses(standby);
    var missing = new ArrayList<String>();
    if (standby.hasAllKeyspaces()) {
      StandbyChecks.requireFollower(replication, standby.fence().read(), Map.of());
      var originals = replication.primary().keyspaces();
      statuses.keySet().retainAll(originals);
      originals.stream()
          .filter(keyspace -> !statuses.containsKey(keyspace))
          .forEach(keyspace -> missing.add("copying has not begun" + standby.label(keyspace)));
    }
    statuses.replaceAll((keyspace, status) -> checkTwice(replication, keyspace, status));
    missing.addAll(
        findRawKeyProblems(standby, statuses, keyspace -> checkRawKeys(replication, keyspace)));
    if (statuses.values().stream().allMatch(StandbyStatus::isHealthy)) {
      missing.addAll(findOmissions(replication));
    }
    return describe(
        standby, statuses, missing, KeyspaceIds.describeDifferences(replication).stream().toList());
  }

  /// Compares all keys. Throws [RejectedException] if one differs. The result is healthy if the
  /// standby also has everything that the primary had at the start.
  public static Inspection verify(Replication replication) {
    var standby = replication.standby();
    if (!standby.hasAllKeyspaces()) {
      // Fails for a site that is no standby before the primary is asked.
      var _ = statuses(standby);
    }
    var lines = new ArrayList<String>();
    var warnings = new ArrayList<String>();
    var problems = new ArrayList<String>();
    long start = replication.primary().timestamp();
    var keyspaces =
        standby.hasAllKeyspaces() ? replication.primary().keyspaces() : standby.keyspaces();
    for (var keyspace : keyspaces) {
      var counts = new Verification(replication, keyspace).run();
      var label = standby.label(keyspace);
      lines.add(
          counts.keys()
              + " keys are equal"
              + (counts.rawKeys() == 0 ? "" : ", and " + counts.rawKeys() + " raw keys")
              + label);
      if (counts.changingRawKeys() > 0) {
        warnings.add(counts.changingRawKeys() + " raw keys changed too often to compare" + label);
      }
      var status = checkTwice(replication, keyspace, awaitCheckpoint(standby, keyspace, start));
      var problem = findMissing(replication, keyspace, status, start);
      if (problem.isPresent()) {
        problems.add(problem.get() + label);
      } else if (!status.isHealthy()) {
        warnings.add(status.describe() + label);
      }
    }
    problems.addAll(findOmissions(replication));
    return new Inspection(
        problems.isEmpty(), Stream.concat(problems.stream(), lines.stream()).toList(), warnings);
  }

  /// Compares the clusters themselves, since what a replicator has recorded may be outdated.
  private static List<String> findOmissions(Replication replication) {
    var deadline = replication.standby().connection().router().deadlineIn(DEFINITIONS_LAG);
    var found = DefinitionCopy.findOmissions(replication);
    while (!found.isEmpty() && !deadline.expired()) {
      Worker.pause(POLL);
      found = DefinitionCopy.findOmissions(replication);
    }
    return found.stream().map(omission -> "incomplete: " + omission).toList();
  }

  /// Waits for as long as a replicator runs, and at most for the timeout.
  private static StandbyStatus awaitCheckpoint(Site standby, String keyspace, long timestamp) {
    var deadline = standby.connection().router().deadlineIn(standby.connection().timeout());
    while (true) {
      var status = new Standby(standby.client(keyspace)).status();
      if (status.state().hasReached(timestamp) || !status.hasReplicator() || deadline.expired()) {
        return status;
      }
      Worker.pause(POLL);
    }
  }

  /// What a standby lacks although the comparison, as of its checkpoint, has found no difference.
  private static Optional<String> findMissing(
      Replication replication, String keyspace, StandbyStatus status, long timestamp) {
    var state = status.state();
    if (state.isBroken() || state.isCopying() || !state.coverage().omissions().isEmpty()) {
      return Optional.of(status.describe());
    }
    if (state.checkpoint() < timestamp
        && replication.history(keyspace).findCommitAfter(state.checkpoint()).isPresent()) {
      return Optional.of("the standby lacks the primary's latest commits: " + status.describe());
    }
    return state.coverage().followsRawKeys()
        ? Optional.empty()
        : checkRawKeys(replication, keyspace);
  }

  /// Applies `check` to the keyspaces that are healthy, but whose raw keys no replicator follows.
  private static List<String> findRawKeyProblems(
      Site standby, Map<String, StandbyStatus> statuses, Function<String, Optional<String>> check) {
    var problems = new ArrayList<String>();
    statuses.forEach((keyspace, status) -> {
      if (status.isHealthy() && !status.state().coverage().followsRawKeys()) {
        check.apply(keyspace).ifPresent(problem -> problems.add(problem + standby.label(keyspace)));
      }
    });
    return problems;
  }

  private static Optional<String> checkRawKeys(Replication replication, String keyspace) {
    return RawKeyCheck.run(
        replication.primaryClient(keyspace), replication.standby().client(keyspace));
  }

  private static Map<String, StandbyStatus> statuses(Site standby) {
    var statuses = new LinkedHashMap<String, StandbyStatus>();
    for (var keyspace : standby.keyspaces()) {
      new Standby(standby.client(keyspace))
          .findStatus()
          .ifPresent(status -> statuses.put(keyspace, status));
    }
    if (statuses.isEmpty()) {
      throw standby.fence().read().isChosen()
          ? new RejectedException("a cut-over has chosen the standby; run it again", null)
          : Standby.noStandby();
    }
    return statuses;
  }

  /// A running replicator may have moved on while the primary was asked.
  private static StandbyStatus checkTwice(
      Replication replication, String keyspace, StandbyStatus status) {
    var history = replication.history(keyspace);
    var checked = check(history, status);
    if (checked.state().gap() == null) {
      return checked;
    }
    var later = new Standby(replication.standby().client(keyspace)).status();
    return later.state().hasPositionOf(checked.state()) ? checked : check(history, later);
  }

  private static StandbyStatus check(PrimaryHistory history, StandbyStatus status) {
    var state = status.state();
    if (state.gap() != null) {
      return status;
    }
    history.requireFollower(state);
    return history
        .findGap(state)
        .or(() -> history.findBreak(state))
        .map(status::withGap)
        .orElse(status);
  }

  private static Inspection describe(
      Site standby,
      Map<String, StandbyStatus> statuses,
      List<String> problems,
      List<String> warnings) {
    var lines = new ArrayList<>(problems);
    if (standby.fence().read().isChosen()) {
      lines.addFirst("a cut-over has chosen the standby; run it again if it has stopped");
    }
    boolean isHealthy =
        lines.isEmpty() && statuses.values().stream().allMatch(StandbyStatus::isHealthy);
    statuses.entrySet().stream()
        .sorted(Comparator.comparing(entry -> entry.getValue().isHealthy()))
        .forEach(entry -> lines.add(entry.getValue().describe() + standby.label(entry.getKey())));
    statuses.values().stream()
        .flatMap(status -> status.caveats().stream())
        .distinct()
        .forEach(lines::add);
    lines.add(
        "not copied: "
            + (standby.isWholeCluster() ? "" : "other keyspaces, functions, quotas, ")
            + NEVER_COPIED);
    var advice = statuses.values().stream().flatMap(status -> status.advice().stream()).distinct();
    var others = warnings.stream().filter(warning -> !lines.contains(warning));
    return new Inspection(isHealthy, lines, Stream.concat(advice, others).toList());
  }
}
