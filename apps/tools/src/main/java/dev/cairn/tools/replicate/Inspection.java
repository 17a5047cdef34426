package dev.cairn.tools.replicate;

import dev.cairn.client.error.RejectedException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// What `--status` and `--verify` say about a standby.
///
/// @param lines for standard output; those of keyspaces with a problem come first
/// @param warnings what the operator has to know or do
public record Inspection(boolean isHealthy, List<String> lines, List<String> warnings) {
  private static final String NEVER_COPIED =
      "old versions, commit timestamps, the stored results of function calls, and PD's settings, rules, resource groups and etcd keys";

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
    return describe(standby, statuses, List.of(), warnings);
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
    return describe(
        standby, statuses, missing, KeyspaceIds.describeDifferences(replication).stream().toList());
  }

  /// Compares all keys. Throws [RejectedException] if one differs.
  public static Inspection verify(Replication replication) {
    var standby = replication.standby();
    if (!standby.hasAllKeyspaces()) {
      // Fails for a site that is no standby before the primary is asked.
      var _ = statuses(standby);
    }
    var lines = new ArrayList<String>();
    var warnings = new ArrayList<String>();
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
      var client = standby.client(keyspace);
      var status = checkTwice(replication, keyspace, new Standby(client).status());
      if (!status.isHealthy()) {
        warnings.add("that is as of the standby's checkpoint: " + status.describe() + label);
      }
      if (!counts.hasRawKeys()) {
        RawKeyCheck.run(replication.primaryClient(keyspace), client)
            .ifPresent(warning -> warnings.add(warning + label));
      }
    }
    return new Inspection(true, lines, warnings);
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
