package dev.cairn.cluster.ssh;

import dev.cairn.cluster.plan.Instance;
import dev.cairn.cluster.plan.Observation;
import dev.cairn.cluster.plan.Server;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// Judges the survey of one host. What depends on the host's load is only ever a warning.
final class HostRules {
  private static final int JAVA_VERSION_MIN = 25;
  private static final long OPEN_FILES_MIN = 16_384;
  private static final long MEBIBYTE = 1 << 20;

  /// Twice the default of `storage.reserve-space`.
  private static final long DATA_BYTES_MIN = 10L << 30;

  /// The archive and its unpacked files are on the disk together.
  private static final int RELEASE_COPIES = 3;

  private static final Duration SYNC_LATENCY_MAX = Duration.ofMillis(20);

  private final List<Problem> problems = new ArrayList<>();
  private final TopologyFile file;
  private final Observation seen;
  private final HostSurvey survey;
  private final String host;
  private final List<Server> servers;

  private HostRules(TopologyFile file, Observation seen, HostSurvey survey) {
    this.file = file;
    this.seen = seen;
    this.survey = survey;
    this.host = survey.host();
    this.servers = file.serversOn(host);
  }

  static List<Problem> check(
      TopologyFile file, Observation seen, HostSurvey survey, long archiveBytes) {
    var rules = new HostRules(file, seen, survey);
    rules.checkPrograms();
    rules.checkJava();
    rules.checkClusterDirectory(archiveBytes);
    rules.servers.stream().filter(server -> !server.isHttp()).forEach(rules::checkDataDirectory);
    rules.servers.forEach(rules::checkPorts);
    rules.checkSupervision();
    return rules.problems;
  }

  private void checkPrograms() {
    var missing = survey.values("missing");
    if (!missing.isEmpty()) {
      problems.add(
          Problem.error(
              file.locateHost(host),
              "%s lacks these programs: %s".formatted(host, String.join(", ", missing))));
    }
  }

  private void checkJava() {
    var javas = survey.javas();
    var usable = javas.stream().filter(java -> java.version() >= JAVA_VERSION_MIN).findFirst();
    boolean hasHome = !file.settings().environment().getOrDefault("JAVA_HOME", "").isEmpty();
    var location = hasHome ? file.locate("environment", "JAVA_HOME") : file.locateHost(host);
    if (usable.isEmpty()) {
      var newest =
          javas.stream()
              .max(Comparator.comparingLong(HostSurvey.Java::version))
              .map(java -> ", only Java %d in %s".formatted(java.version(), java.home()));
      problems.add(
          Problem.error(
              location,
              "%s has no Java %d or newer%s; install it, or set JAVA_HOME under [environment]"
                  .formatted(host, JAVA_VERSION_MIN, newest.orElse(""))));
    } else if (hasHome && !usable.get().source().equals("JAVA_HOME")) {
      problems.add(
          Problem.warning(
              location,
              "JAVA_HOME is not a Java %d or newer on %s, so its servers use %s"
                  .formatted(JAVA_VERSION_MIN, host, usable.get().home())));
    }
  }

  private void checkClusterDirectory(long archiveBytes) {
    var path = file.settings().directory();
    var location = file.locate("directory");
    var directory = survey.directory(path).orElse(null);
    if (directory == null || !checkWritable(directory, true, location)) {
      return;
    }
    long needed = RELEASE_COPIES * archiveBytes;
    if (!survey.has("has-release") && directory.freeBytes() < needed) {
      problems.add(
          Problem.error(
              location,
              "%s on %s has %d MiB free, and the release needs %d MiB"
                  .formatted(path, host, directory.freeBytes() / MEBIBYTE, needed / MEBIBYTE)));
    }
  }

  private boolean checkWritable(HostSurvey.Directory directory, boolean isError, String location) {
    if (directory.access().equals("writable")) {
      return true;
    }
    var text =
        directory.access().equals("read-only")
            ? "%s cannot write to %s on %s"
                .formatted(survey.value("user"), directory.existing(), host)
            : "%s on %s is not a directory".formatted(directory.existing(), host);
    problems.add(Problem.of(isError, location, text));
    return false;
  }

  private void checkDataDirectory(Server server) {
    var path = file.dataDirectory(server);
    var location =
        server.dataDir().startsWith("/")
            ? file.lines().ofServer(server, "data-dir")
            : file.locate("directory");
    var directory = survey.directory(path).orElse(null);
    boolean isNew = seen.instance(server).isEmpty();
    // One failed disk must not stop the changes that repair the cluster.
    if (directory == null || !checkWritable(directory, isNew, location)) {
      return;
    }
    if (isNew && seen.surplus().stream().noneMatch(old -> old.name().equals(server.name()))) {
      checkUnused(server, directory, location);
    }
    var disk =
        "the disk of %s on %s"
            .formatted(server.dataDir().startsWith("/") ? path : file.settings().directory(), host);
    if (directory.freeBytes() < DATA_BYTES_MIN) {
      problems.add(
          Problem.warning(
              location,
              "%s has less than %d GiB free; a store rejects writes when its disk is nearly full"
                  .formatted(disk, DATA_BYTES_MIN >> 30)));
    }
    if (Set.of("tmpfs", "ramfs").contains(directory.fileSystem())) {
      problems.add(Problem.warning(location, disk + " is in memory, so a reboot loses its data"));
    }
    if (directory.syncLatency().compareTo(SYNC_LATENCY_MAX) > 0) {
      problems.add(
          Problem.warning(
              location,
              "%s took %d ms to sync, and every write waits for a sync; it should take under %d ms"
                  .formatted(
                      disk, directory.syncLatency().toMillis(), SYNC_LATENCY_MAX.toMillis())));
    }
  }

  private void checkUnused(Server server, HostSurvey.Directory directory, String location) {
    var path = file.dataDirectory(server);
    var sharing =
        serversOfHost()
            .filter(other -> !other.equals(server) && overlap(file.dataDirectory(other), path))
            .findFirst();
    if (sharing.isPresent()) {
      problems.add(
          Problem.error(
              location,
              "the data directory of %s overlaps that of %s; each server needs its own"
                  .formatted(server.name(), sharing.get().name())));
    } else if (directory.content().equals("data")
        && !server.isPd()
        && seen.cluster().find(server).isPresent()) {
      // The host was reinstalled, and the store's disk was not.
      problems.add(
          Problem.warning(
              location,
              "%s will start with the data in %s on %s".formatted(server.name(), path, host)));
    } else if (!directory.content().equals("empty")) {
      problems.add(
          Problem.error(
              location,
              "%s on %s is not empty, and the new server %s needs an empty data directory"
                  .formatted(path, host, server.name())));
    }
  }

  private static boolean overlap(String first, String second) {
    var one = (first + "/").replaceAll("/+", "/");
    var other = (second + "/").replaceAll("/+", "/");
    return one.startsWith(other) || other.startsWith(one);
  }

  /// The wanted and the installed ones.
  private Stream<Server> serversOfHost() {
    return Stream.concat(servers.stream(), seen.surplus().stream())
        .filter(server -> server.address().host().equals(host));
  }

  private void checkPorts(Server server) {
    checkPort(server, server.address().port(), "port");
    checkPort(server, server.secondPort(), server.isPd() ? "peer-port" : "status-port");
  }

  private void checkPort(Server server, int port, String key) {
    // The inspection also counts, because a server may have started or exited since.
    boolean isOwn =
        serversOfHost()
            .filter(other -> other.address().port() == port || other.secondPort() == port)
            .anyMatch(other -> survey.supervisor(other).isPresent() || wasRunning(other));
    if (isOwn || !survey.isListening(file.listenHost(server), port)) {
      return;
    }
    var advice =
        seen.instance(server).isEmpty() && seen.cluster().find(server).isPresent()
            ? "; if that is " + server.name() + " itself, check 'directory'"
            : "";
    problems.add(
        Problem.error(
            file.lines().ofServer(server, key),
            "%s needs port %d on %s, where another process listens%s"
                .formatted(server.name(), port, host, advice)));
  }

  private boolean wasRunning(Server server) {
    return seen.instance(server)
        .map(Instance::state)
        .filter(state -> state == Instance.State.RUNNING || state == Instance.State.STOPPING)
        .isPresent();
  }

  private void checkSupervision() {
    var scope = survey.value("systemd");
    boolean hasUnits = scope.equals("system") || scope.equals("user");
    var location = file.locateHost(host);
    var remedy =
        "run 'loginctl enable-linger %s' there as root, or allow that user sudo without a password"
            .formatted(survey.value("user"));
    if (!hasUnits && survey.has("logout-kills")) {
      problems.add(
          Problem.error(
              location,
              "%s would kill the servers at the end of the SSH login (KillUserProcesses); %s"
                  .formatted(host, scope.isEmpty() ? "remove 'systemd = false'" : remedy)));
    } else if (scope.equals("denied")) {
      problems.add(
          Problem.warning(
              location,
              "the servers on %s get no systemd units, which would start them after a reboot; %s"
                  .formatted(host, remedy)));
    } else if (scope.equals("absent")) {
      problems.add(
          Problem.warning(
              location,
              "%s has no systemd; to start its servers after a reboot, have it run 'bash %s/control boot' as %s, and set 'systemd = false'"
                  .formatted(
                      host,
                      file.settings().directory().replaceFirst("/+$", ""),
                      survey.value("user"))));
    }
    if (!scope.equals("system") && survey.openFilesMax() < OPEN_FILES_MIN) {
      problems.add(
          Problem.warning(
              location,
              "%s allows a process only %d open files; raise the hard limit (ulimit -Hn) to at least %d"
                  .formatted(host, survey.openFilesMax(), OPEN_FILES_MIN)));
    }
    servers.forEach(server -> checkSupervisor(server, hasUnits));
  }

  private void checkSupervisor(Server server, boolean hasUnits) {
    var supervisor = survey.supervisor(server).orElse("unit");
    var location = file.lines().ofServer(server, "host");
    if (supervisor.equals("none")) {
      problems.add(
          Problem.warning(
              location,
              "the supervisor of %s was killed, so nothing would restart it; 'cairn cluster apply' starts a new one"
                  .formatted(server.name())));
    } else if (hasUnits && supervisor.equals("script")) {
      problems.add(
          Problem.warning(
              location,
              "%s runs outside systemd until its next upgrade or 'cairn cluster restart'"
                  .formatted(server.name())));
    }
  }
}
