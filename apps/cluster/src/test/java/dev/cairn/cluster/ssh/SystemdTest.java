package dev.cairn.cluster.ssh;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.config.ConfigSource;
import dev.cairn.cluster.plan.ClusterState;
import dev.cairn.cluster.plan.Instance;
import dev.cairn.cluster.plan.Observation;
import dev.cairn.cluster.plan.Server;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.tomlj.Toml;

/// Servers under a real systemd.
@Tag("soak")
final class SystemdTest {
  private static final ClusterState NO_PD = ClusterState.unknown("no PD");
  private static final String AWKWARD = "/srv/it's \"100%\" $a";

  @TempDir private Path home;
  @AutoClose private SystemdHost host;
  private TopologyFile file;

  @BeforeEach
  void boot() throws IOException {
    host = new SystemdHost(home);
    host.boot();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          root  | system.slice | true
          cairn | system.slice | echo cairn ALL=NOPASSWD: ALL >/etc/sudoers.d/cairn
          cairn | user@        | loginctl enable-linger cairn
          """)
  void serversSurviveALogoutKillsAndAReboot(String user, String cgroup, String setup)
      throws IOException {
    host.run(setup);
    useTopology(user, AWKWARD);
    try (var platform = new SshPlatform(file, true)) {
      assertThat(problems(platform)).noneMatch(line -> line.matches("error.*|.*systemd.*"));
      Stream.of("s1", "s2").forEach(name -> platform.start(server(name), ""));
      awaitEvents("s2", "start");
      platform.stopForMaintenance(server("s2"));
    }
    awaitLogout();
    awaitEvents("s1", "start");
    assertThat(host.run("cat /proc/%s/cgroup".formatted(pid("s1")))).contains(cgroup, "cairn-s1-");
    assertThat(host.run("stat -c %U /proc/" + pid("s1"))).isEqualTo(user);

    host.run("kill -KILL " + pid("s1"));
    awaitEvents("s1", "start", "start");
    host.run("kill -KILL $(cut -d ' ' -f 4 /proc/%s/stat)".formatted(pid("s1")));
    ScriptHost.awaiting().until(() -> starts("s1") == 3);
    host.boot();
    ScriptHost.awaiting().until(() -> starts("s1") == 4);

    try (var platform = new SshPlatform(file, true)) {
      awaitStates(platform, Instance.State.RUNNING, Instance.State.MAINTENANCE);
      platform.stop(server("s1"));
      awaitStates(platform, Instance.State.STOPPED, Instance.State.MAINTENANCE);
      var systemctl =
          cgroup.equals("user@")
              ? "runuser -u cairn -- env XDG_RUNTIME_DIR=/run/user/64000 systemctl --user"
              : "systemctl";
      ScriptHost.awaiting()
          .until(() -> host.run(systemctl + " list-units --no-legend 'cairn-*'").isEmpty());
      Stream.of("s1", "s2").forEach(name -> assertThat(platform.destroy(server(name))).isEmpty());
      assertThat(platform.destroyHostsExcept(Set.of())).isTrue();
    }
    assertThat(host.run("find /etc/systemd /home /srv -name 'cairn-*' -o -path '/srv/*'"))
        .isEmpty();
  }

  @Test
  void systemdWaitsForAGracefulStopAndLeavesAKilledServerToItsSupervisor() throws IOException {
    useTopology("root", "/srv/cairn");
    try (var platform = new SshPlatform(file, true)) {
      platform.start(server("s1"), "");
      awaitEvents("s1", "start");
      var unit = host.run("cd /etc/systemd/system; echo cairn-s1-*");
      assertThat(host.run("systemd-analyze verify " + unit)).isEmpty();
      assertThat(host.run("systemctl show --value -p OOMPolicy " + unit)).isEqualTo("continue");
      var slow = Files.createFile(directory("s1").resolve("slow"));

      host.run("systemctl stop --no-block " + unit);
      ScriptHost.awaiting().until(() -> events("s1").contains("term"));
      assertThat(host.run("systemctl show --value -p ActiveState " + unit))
          .isEqualTo("deactivating");

      Files.delete(slow);
      awaitStates(platform, Instance.State.STOPPED);
      platform.start(server("s1"), "");
      ScriptHost.awaiting().until(() -> starts("s1") == 2);
    }
  }

  @Test
  void theUnitOfAManualDeploymentRestartsAFrozenStore() throws IOException {
    Files.copy(Path.of("../../cairn"), home.resolve("launcher"));
    Files.copy(Path.of("../../deploy/systemd/cairn-store.service"), home.resolve("unit"));
    Files.writeString(
        home.resolve("java"),
        """
        #!/bin/bash
        [[ $* =~ -Dcairn.watchdog=([^ ]+) ]] || exit 0
        while echo >"${BASH_REMATCH[1]}"; do touch /var/lib/cairn/$$; sleep 0.2; done
        """);
    host.run(
        """
        mount -t tmpfs none /opt
        mkdir -p -m 755 /var/tmp /opt/cairn /opt/cairn/lib
        install -D /mnt/launcher /opt/cairn/cairn
        install -D /mnt/java /opt/jdk/bin/java
        install -D /dev/stdin /opt/jdk/release <<<'JAVA_VERSION="25"'
        install -m 644 /mnt/unit /etc/systemd/system/cairn-store.service
        systemctl set-environment JAVA_HOME=/opt/jdk CAIRN_AOT=off
        systemctl start cairn-store
        """);
    var pid = host.run("systemctl show --value -p MainPID cairn-store");
    ScriptHost.awaiting().until(() -> Files.exists(host.local("/var/lib/cairn/" + pid)));

    host.run("kill -STOP " + pid);

    ScriptHost.awaiting().until(() -> host.local("/var/lib/cairn").toFile().list().length == 2);
  }

  @Test
  void aUserWhoseServersWouldDieAtLogoutIsToldWhatToDo() throws IOException {
    useTopology("cairn", "/srv/cairn");

    try (var platform = new SshPlatform(file, false)) {
      assertThat(problems(platform).getFirst())
          .startsWith("error")
          .contains("KillUserProcesses", "loginctl enable-linger cairn");
    }
  }

  private void useTopology(String user, String directory) {
    var text =
        """
        release = "release.tar"
        directory = "%s"
        tls = false
        ssh = { user = "%s", key = "user", known-hosts = "known", config = "config" }
        environment.JAVA_HOME = "%s"
        pd.pd1.host = "127.0.0.1"
        store.s1.host = "127.0.0.1"
        store.s2 = { host = "127.0.0.1", port = 20161, status-port = 20181 }
        store.s3 = { host = "127.0.0.1", port = 20162, status-port = 20182 }
        """
            .formatted(Toml.tomlEscape(directory), user, System.getProperty("java.home"));
    file = TopologyFile.preview((ConfigSource.Document) ConfigSource.toml("t.toml", text), home);
  }

  private List<String> problems(SshPlatform platform) {
    var seen =
        new Observation(file.topology().servers(), platform.inspect(NO_PD), NO_PD, List.of());
    return HostChecks.run(platform, seen).stream().map(Problem::line).toList();
  }

  private Server server(String name) {
    return file.topology().servers().stream()
        .filter(server -> server.name().equals(name))
        .findAny()
        .orElseThrow();
  }

  private Path directory(String name) {
    return host.local(file.settings().directory() + "/servers/" + name);
  }

  private String pid(String name) throws IOException {
    return Files.readString(directory(name).resolve("pid")).strip();
  }

  private List<String> events(String name) throws IOException {
    var events = directory(name).resolve("events");
    return Files.exists(events) ? Files.readAllLines(events) : List.of();
  }

  private long starts(String name) throws IOException {
    return events(name).stream().filter("start"::equals).count();
  }

  private void awaitEvents(String name, String... events) {
    ScriptHost.awaiting().untilAsserted(() -> assertThat(events(name)).containsExactly(events));
  }

  private static void awaitStates(SshPlatform platform, Instance.State... states) {
    ScriptHost.awaiting()
        .untilAsserted(
            () -> assertThat(platform.inspect(NO_PD)).map(Instance::state).containsExactly(states));
  }

  private void awaitLogout() {
    ScriptHost.awaiting().until(() -> host.run("loginctl list-sessions --no-legend").isEmpty());
  }
}
