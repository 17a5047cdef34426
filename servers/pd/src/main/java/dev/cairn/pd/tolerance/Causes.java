package dev.cairn.pd.tolerance;

import static dev.cairn.pd.tolerance.Explanation.count;

import dev.cairn.pd.tolerance.Loss.Weakness;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;

/// Finds out why some losses of one kind would stop Regions or PD. Each reason is a clause.
///
/// @param stores without tombstones
/// @param members the voting members
record Causes(
    Failure failure, List<Server> stores, List<Server> members, List<String> locationLabels) {
  private static final String IF_PD_DOES_NOT =
      " If it does not, check 'cairn ctl operator list', the stores' free space and the placement"
          + " rules.";

  List<Explanation> forRegions(List<Loss> losses) {
    var causes = new ArrayList<>(downServers(losses));
    if (any(losses, Weakness.LAGGING_VOTER)) {
      causes.add(
          new Explanation(
              "replicas are catching up, damaged or not responding",
              "Wait for PD to repair them; 'cairn ctl region --state pending-peer' and '--state"
                  + " down-peer' list their Regions."));
    }
    if (any(losses, Weakness.FEW_VOTERS_WANTED)) {
      causes.add(
          new Explanation(
              "max-replicas or a placement rule asks for fewer than 3 voters",
              "Run at least 3 stores, and ask for 3 voters: 'cairn ctl config set max-replicas"
                  + " 3'."));
    }
    if (any(losses, Weakness.MISSING_VOTERS)) {
      causes.add(missingVoters());
    }
    if (any(losses, Weakness.VOTERS_TOGETHER)) {
      causes.addAll(votersTogether(losses));
    }
    return causes;
  }

  List<Explanation> forPd(List<Loss> losses) {
    var causes = new ArrayList<>(downServers(losses));
    if (any(losses, Weakness.FEW_VOTERS_WANTED)) {
      causes.add(
          new Explanation(
              "it has only " + count(members.size(), "voting member"), "Run 3 PD members."));
    }
    if (any(losses, Weakness.VOTERS_TOGETHER)) {
      causes.add(
          new Explanation(
              "half or more of its members are there",
              "Spread PD's members evenly over at least %s."
                  .formatted(count(domainsNeeded(losses), failure.noun()))));
    }
    return causes;
  }

  private static List<Explanation> downServers(List<Loss> losses) {
    var down =
        losses.stream()
            .flatMap(loss -> loss.downServers().stream())
            .distinct()
            .sorted(Comparator.comparingLong(Server::id))
            .toList();
    if (down.isEmpty()) {
      return List.of();
    }
    var named = Explanation.servers(down);
    return List.of(
        new Explanation(
            named + (down.size() == 1 ? " is down" : " are down"),
            "Start or replace " + named + "."));
  }

  private Explanation missingVoters() {
    int usable = usableStores().size();
    return usable < VoterSet.REDUNDANT
        ? new Explanation(
            "only " + count(usable, "store") + " can take replicas", "Run at least 3 stores.")
        : new Explanation("replicas are missing", "Wait for PD to add them." + IF_PD_DOES_NOT);
  }

  private List<Explanation> votersTogether(List<Loss> losses) {
    var unlabelled = usableStores().stream().filter(store -> !hasLabel(store)).toList();
    long domains = domains(usableStores(), failure);
    boolean knowsAllDomains = failure == Failure.HOST || unlabelled.isEmpty();
    if (knowsAllDomains && domains < domainsNeeded(losses)) {
      return List.of(
          new Explanation(
              "the running stores are %s only %s"
                  .formatted(preposition(), count(domains, failure.noun())),
              "Run stores %s at least %s."
                  .formatted(preposition(), count(domainsNeeded(losses), failure.noun()))));
    }
    var causes = new ArrayList<Explanation>();
    if (any(losses, Weakness.LABEL_IGNORED)) {
      causes.add(ignoredLabel());
    }
    if (!unlabelled.isEmpty()) {
      causes.add(missingLabel(unlabelled));
    }
    if (causes.isEmpty()) {
      causes.add(
          new Explanation(
              "half or more of their voters are there",
              "Wait for PD to move the replicas apart." + IF_PD_DOES_NOT));
    }
    return causes;
  }

  private Explanation ignoredLabel() {
    var label = failure.label();
    if (locationLabels.stream().anyMatch(label::equalsIgnoreCase)) {
      return new Explanation(
          "the location_labels of their placement rule lack '%s'".formatted(label),
          "Add it to the rule; see 'cairn ctl rule --help'.");
    }
    return new Explanation(
        "location-labels lacks '%s'".formatted(label),
        "Run 'cairn ctl config set location-labels %s'."
            .formatted(String.join(",", wantedLocationLabels())));
  }

  /// The same for hosts and zones, so that one remedy does not undo the other.
  private List<String> wantedLocationLabels() {
    var labels = new ArrayList<>(locationLabels);
    var zone = Failure.ZONE.label();
    var host = Failure.HOST.label();
    if (domains(stores, Failure.ZONE) > 0 && labels.stream().noneMatch(zone::equalsIgnoreCase)) {
      labels.addFirst(zone);
    }
    if (labels.stream().noneMatch(host::equalsIgnoreCase)) {
      labels.addLast(host);
    }
    return labels;
  }

  /// The cause for stores, or PD members, that lack the label.
  Explanation missingLabel(List<Server> servers) {
    var label = failure.label();
    return new Explanation(
        "%s %s no label '%s'"
            .formatted(Explanation.servers(servers), servers.size() == 1 ? "has" : "have", label),
        servers.getFirst().isStore()
            ? "Label each store: 'cairn ctl store label STORE %s=NAME'.".formatted(label)
            : "Label each PD member: 'cairn ctl member label MEMBER %s=NAME'.".formatted(label));
  }

  private boolean hasLabel(Server store) {
    return failure == Failure.HOST ? store.place().hasHostLabel() : store.place().zone() != null;
  }

  private String preposition() {
    return failure == Failure.HOST ? "on" : "in";
  }

  private List<Server> usableStores() {
    return stores.stream()
        .filter(store -> store.state() != Server.State.DOWN && !store.isLeaving())
        .toList();
  }

  /// The number of known failure domains that these servers are in.
  static long domains(List<Server> servers, Failure failure) {
    return servers.stream()
        .map(server -> server.domain(failure))
        .filter(Objects::nonNull)
        .distinct()
        .count();
  }

  private static int domainsNeeded(List<Loss> losses) {
    return losses.stream().mapToInt(Loss::domainsNeeded).max().orElse(VoterSet.REDUNDANT);
  }

  private static boolean any(List<Loss> losses, Weakness weakness) {
    return losses.stream().anyMatch(loss -> loss.has(weakness));
  }
}
