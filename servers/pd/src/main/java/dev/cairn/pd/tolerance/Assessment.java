package dev.cairn.pd.tolerance;

import static dev.cairn.pd.tolerance.Explanation.count;

import dev.cairn.pd.tolerance.FaultTolerance.Answer;
import dev.cairn.pd.tolerance.FaultTolerance.Expected;
import dev.cairn.pd.tolerance.FaultTolerance.Risk;
import dev.cairn.pd.tolerance.FaultTolerance.Survival;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;

/// Turns the exposure of the Regions and of PD into the answer and the risks for one kind of
/// failure.
///
/// @param gaps the key ranges for which PD knows no Region
/// @param unreported the Regions that have not reported to this PD leader
record Assessment(Causes causes, Exposure regions, Exposure pd, int unreported, int gaps) {
  private static final String ASK_AGAIN = "Ask again in a minute.";

  private record Part(Survival survival, List<Explanation> explanations) {
    static final Part YES = new Part(Survival.YES, List.of());

    static Part of(List<Explanation> problems, List<Explanation> doubts) {
      if (!problems.isEmpty()) {
        return new Part(Survival.NO, problems);
      }
      return doubts.isEmpty() ? YES : new Part(Survival.UNKNOWN, doubts);
    }
  }

  private Failure failure() {
    return causes.failure();
  }

  Answer answer() {
    var forRegions =
        failure().affectsRegions() ? Part.of(regionProblems(), regionDoubts()) : Part.YES;
    var forPd = failure().affectsPd() ? Part.of(pdProblems(), doubts(pd)) : Part.YES;
    var survives = forRegions.survival.worst(forPd.survival);
    var explanation =
        failure() == Failure.ZONE && domains() == 0 && survives == Survival.UNKNOWN
            ? new Explanation(
                "No store has the label 'zone'.",
                "If the cluster spans zones, give each store that label.")
            : Explanation.join(
                Stream.concat(forRegions.explanations.stream(), forPd.explanations.stream())
                    .toList());
    return new Answer(
        survives,
        forRegions.survival,
        forPd.survival,
        new Expected(
            failure().affectsRegions() && isExpected(regions),
            failure().affectsPd() && isExpected(pd)),
        explanation.reason(),
        explanation.remedy());
  }

  private boolean isExpected(Exposure exposure) {
    return exposure.wantsRedundancy() && domains() >= VoterSet.REDUNDANT;
  }

  private long domains() {
    return Causes.domains(servers().filter(server -> !server.isLeaving()).toList(), failure());
  }

  private Stream<Server> servers() {
    return Stream.concat(causes.stores().stream(), causes.members().stream());
  }

  private List<Explanation> regionProblems() {
    var problems = new ArrayList<Explanation>();
    if (regions.stopped() > 0) {
      problems.add(stoppedRegions());
    }
    if (!regions.losses(failure()).isEmpty()) {
      problems.add(explainForRegions(sorted(regions)));
    }
    return problems;
  }

  private Explanation stoppedRegions() {
    return new Explanation(
        "A majority of working voters is already missing in %s."
            .formatted(ofAllRegions(regions.stopped())),
        "Start the stores that are down; 'cairn ctl store' lists them.");
  }

  private List<Explanation> pdProblems() {
    if (pd.stopped() > 0) {
      return List.of(
          new Explanation(
              "Most PD members do not respond to the leader.",
              "Start the PD members that are down; 'cairn ctl health' lists them."));
    }
    return pd.losses(failure()).isEmpty() ? List.of() : List.of(explainForPd(sorted(pd)));
  }

  private List<Explanation> regionDoubts() {
    if (regions.groups() == 0) {
      return List.of(new Explanation("The cluster has no Regions yet.", "Start a store."));
    }
    var doubts = new ArrayList<Explanation>();
    if (unreported > 0) {
      doubts.add(notHeardFrom(ofAllRegions(unreported)));
    }
    if (gaps > 0) {
      var reason = "PD knows no Region for %s.".formatted(count(gaps, "key range"));
      doubts.add(new Explanation(reason, ASK_AGAIN));
    }
    doubts.addAll(doubts(regions));
    return doubts;
  }

  private List<Explanation> doubts(Exposure exposure) {
    var doubts = new ArrayList<Explanation>();
    if (!exposure.awaited().isEmpty()) {
      doubts.add(notHeardFrom(Explanation.servers(exposure.awaited())));
    }
    if (failure() == Failure.ZONE && !exposure.withoutZone().isEmpty()) {
      doubts.add(
          Explanation.because(
              "PD cannot tell", List.of(causes.missingLabel(exposure.withoutZone()))));
    }
    return doubts;
  }

  private static Explanation notHeardFrom(String senders) {
    return new Explanation("The PD leader has not heard from " + senders + " yet.", ASK_AGAIN);
  }

  private List<Loss> sorted(Exposure exposure) {
    return exposure.losses(failure()).values().stream()
        .sorted(Comparator.comparingInt(Loss::groups).reversed().thenComparing(Loss::title))
        .toList();
  }

  /// `losses` starts with the worst.
  private Explanation explainForRegions(List<Loss> losses) {
    int most = losses.getFirst().groups();
    var stopped = (losses.getLast().groups() < most ? "up to " : "") + ofAllRegions(most);
    return Explanation.because(effect(losses, stopped), causes.forRegions(losses));
  }

  private Explanation explainForPd(List<Loss> losses) {
    return Explanation.because(effect(losses, "PD"), causes.forPd(losses));
  }

  private String effect(List<Loss> losses, String stopped) {
    var titles = losses.stream().map(Loss::title).toList();
    return "Losing %s %s would stop %s"
        .formatted(failure().noun(), Explanation.list(titles, "or"), stopped);
  }

  private String ofAllRegions(int some) {
    return String.format(Locale.ROOT, "%,d of %s", some, count(regions.groups(), "Region"));
  }

  List<Risk> risks() {
    return Stream.of(regions, pd)
        .flatMap(exposure -> exposure.losses(failure()).keySet().stream())
        .distinct()
        .map(this::risk)
        .sorted(Comparator.comparing(Risk::name))
        .toList();
  }

  private Risk risk(String domain) {
    var ofRegions = regions.losses(failure()).get(domain);
    var ofPd = pd.losses(failure()).get(domain);
    var explanations = new ArrayList<Explanation>();
    if (ofRegions != null) {
      explanations.add(explainForRegions(List.of(ofRegions)));
    }
    if (ofPd != null) {
      explanations.add(explainForPd(List.of(ofPd)));
    }
    var explanation = Explanation.join(explanations);
    var lost = servers().filter(server -> domain.equals(server.domain(failure()))).toList();
    return new Risk(
        failure(),
        Objects.requireNonNull(ofRegions == null ? ofPd : ofRegions).name(),
        lost.stream().filter(Server::isStore).map(Server::id).toList(),
        lost.stream().filter(server -> !server.isStore()).map(Server::nameOrId).sorted().toList(),
        ofRegions == null ? 0 : ofRegions.groups(),
        ofPd != null,
        explanation.reason(),
        explanation.remedy());
  }
}
