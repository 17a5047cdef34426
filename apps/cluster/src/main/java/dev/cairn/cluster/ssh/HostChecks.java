package dev.cairn.cluster.ssh;

import dev.cairn.base.error.CairnException;
import dev.cairn.cluster.control.Finding;
import dev.cairn.cluster.plan.Instance;
import dev.cairn.cluster.plan.Observation;
import dev.cairn.cluster.plan.Server;
import dev.cairn.tools.io.ErrorLine;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/// Finds what would make a change fail, before it begins. It takes one command on each host, on all
/// hosts at once, and leaves nothing behind.
public final class HostChecks {
  private static final Duration CLOCK_WARNING = Duration.ofSeconds(1);

  /// Stops the installation of a server on the host.
  private static final Duration CLOCK_ERROR = Duration.ofMinutes(1);

  private HostChecks() {}

  /// The errors, then the warnings.
  ///
  /// @param seen what the platform has just inspected
  public static List<Problem> run(SshPlatform platform, Observation seen) {
    var file = platform.file();
    var surveys = new ConcurrentHashMap<String, HostSurvey>();
    var problems = new ArrayList<Problem>();
    Tasks.map(file.hosts(), host -> checkHost(platform, seen, host, surveys))
        .forEach(problems::addAll);
    problems.addAll(checkClocks(file, seen, new TreeMap<>(surveys).values()));
    problems.addAll(checkCertificates(platform, seen, surveys));
    // The release has accepted the settings of the others.
    var changed =
        seen.wanted().stream()
            .filter(server ->
                mustInstall(seen, server) || seen.instance(server).orElseThrow().isOutdated())
            .toList();
    problems.addAll(SettingsCheck.run(platform, changed));
    return problems.stream().distinct().sorted(Comparator.comparing(Problem::severity)).toList();
  }

  /// The refusals, each with its line.
  public static List<Problem> locate(SshPlatform platform, List<Finding> findings) {
    var file = platform.file();
    return findings.stream()
        .filter(finding -> finding.kind() == Finding.Kind.REFUSAL)
        .map(finding -> {
          var server = finding.server();
          var location =
              server == null
                  ? file.locate(finding.setting())
                  : file.lines().ofSetting(server, finding.setting());
          return Problem.error(location, HostText.escape(finding.text()));
        })
        .toList();
  }

  private static List<Problem> checkHost(
      SshPlatform platform, Observation seen, String host, Map<String, HostSurvey> surveys) {
    var file = platform.file();
    try {
      var survey = platform.survey(host);
      surveys.put(host, survey);
      return HostRules.check(file, seen, survey, platform.archive().toFile().length());
    } catch (CairnException e) {
      return List.of(
          Problem.of(mustInstallOn(file, seen, host), file.locateHost(host), ErrorLine.of(e)));
    }
  }

  private static List<Problem> checkCertificates(
      SshPlatform platform, Observation seen, Map<String, HostSurvey> surveys) {
    var file = platform.file();
    var certificates = file.topology().certificates();
    if (certificates == null) {
      return List.of();
    }
    var check =
        new CertificateCheck(
            certificates,
            platform::installedKeys,
            server ->
                Optional.ofNullable(surveys.get(server.address().host()))
                    .flatMap(HostSurvey::clockOffset)
                    .map(offset -> Instant.now().plus(offset.max())));
    return check.errors(seen).stream()
        .map(text -> Problem.error(file.locate("certificates"), text))
        .toList();
  }

  private static boolean mustInstallOn(TopologyFile file, Observation seen, String host) {
    return file.serversOn(host).stream().anyMatch(server -> mustInstall(seen, server));
  }

  /// A server on an unreachable host is new if PD does not know it, or if there is no cluster yet.
  private static boolean mustInstall(Observation seen, Server server) {
    var instance = seen.instance(server);
    if (instance.isEmpty() || instance.get().state() != Instance.State.UNREACHABLE) {
      return instance.isEmpty();
    }
    return seen.cluster().isKnown()
        ? seen.cluster().find(server).isEmpty()
        : seen.instances().stream().allMatch(any -> any.state() == Instance.State.UNREACHABLE);
  }

  /// Compares each host with the median host. It reports only the difference that no delay
  /// explains.
  static List<Problem> checkClocks(
      TopologyFile file, Observation seen, Collection<HostSurvey> surveys) {
    record Reading(String host, HostSurvey.ClockOffset offset) {}
    var readings =
        surveys.stream()
            .flatMap(survey ->
                survey.clockOffset().map(offset -> new Reading(survey.host(), offset)).stream())
            .sorted(
                Comparator.comparing(reading -> reading.offset.min().plus(reading.offset.max())))
            .toList();
    var problems = new ArrayList<Problem>();
    for (var reading : readings) {
      var median = readings.get(readings.size() / 2);
      var ahead = reading.offset.min().minus(median.offset.max());
      var behind = median.offset.min().minus(reading.offset.max());
      var difference = ahead.compareTo(behind) > 0 ? ahead : behind;
      if (!reading.equals(median) && difference.compareTo(CLOCK_WARNING) > 0) {
        problems.add(
            Problem.of(
                difference.compareTo(CLOCK_ERROR) > 0 && mustInstallOn(file, seen, reading.host),
                file.locateHost(reading.host),
                "the clock of %s is at least %d s %s that of %s; synchronize them with NTP"
                    .formatted(
                        reading.host,
                        difference.toSeconds(),
                        ahead.isPositive() ? "ahead of" : "behind",
                        median.host)));
      }
    }
    return problems;
  }
}
