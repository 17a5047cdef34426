package dev.cairn.cluster.ssh;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.config.ConfigSource;
import dev.cairn.cluster.plan.ClusterState;
import dev.cairn.cluster.plan.Instance;
import dev.cairn.cluster.plan.Observation;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What the facts about a host mean for a change.
final class HostRulesTest {
  private static final TopologyFile FILE =
      TopologyFile.preview(
          (ConfigSource.Document)
              ConfigSource.toml(
                  "t.toml",
                  """
                  release = "r.tar"
                  directory = "/c"
                  tls = false
                  pd.pd1.host = "10.0.0.2"
                  store.s1 = { host = "10.0.0.1", data-dir = "/d" }
                  store.s2.host = "10.0.0.2"
                  store.s3.host = "10.0.0.3"
                  """),
          Path.of(""));
  private static final String HEALTHY =
      """
      user cairn
      java PATH 25 /jdk
      open-files 524288
      systemd user
      directory /c /c writable files 99000000 xfs 900
      directory /d /d writable empty 99000000 xfs 900
      listener 0100007F 4EC0
      """;
  private static final Observation NEW = observation(List.of());
  private static final Observation STOPPED =
      observation(
          FILE.topology().servers().stream()
              .map(server -> new Instance(server, Instance.State.STOPPED, false, false, false, ""))
              .toList());

  @Test
  void aHealthyHostHasNoProblems() {
    assertThat(check(NEW, HEALTHY)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          PATH 25           | PATH 17                       | error: t.toml:5   | only Java 17 in /jdk
          user cairn        | missing flock                 | error: t.toml:5   | lacks these programs: flock
          /c /c writable    | /c / read-only                | error: t.toml:2   | cairn cannot write to / on
          files 99000000    | files 1000                    | error: t.toml:2   | the release needs
          /d writable       | /d read-only                  | error: t.toml:5   | cannot write to /d
          empty             | data                          | error: t.toml:5   | needs an empty data directory
          0100007F          | 0100000A                      | error: t.toml:5   | needs port 20160
          0100007F          | 00000000000000000000000000000000 | error: t.toml:5 | needs port 20160
          0100007F          | 0000000000000000FFFF00000100000A | error: t.toml:5 | needs port 20160
          systemd user      | systemd denied;logout-kills   | error: t.toml:5   | loginctl enable-linger cairn
          systemd user      | systemd denied                | warning: t.toml:5 | loginctl enable-linger cairn
          systemd user      | systemd absent                | warning: t.toml:5 | bash /c/control boot
          empty 99000000    | empty 1000                    | warning: t.toml:5 | less than 10 GiB
          empty 99000000 xfs 900 | empty 99000000 xfs 500000 | warning: t.toml:5 | took 500 ms to sync
          empty 99000000 xfs | empty 99000000 tmpfs         | warning: t.toml:5 | in memory
          524288            | 4096                          | warning: t.toml:5 | only 4096 open files
          user cairn        | running s1 none               | warning: t.toml:5 | supervisor of s1 was killed
          user cairn        | running s1 script             | warning: t.toml:5 | outside systemd
          """)
  void aFactIsAProblemAtItsLine(String good, String bad, String start, String text) {
    assertThat(check(NEW, HEALTHY.replace(good, bad.replace(';', '\n'))))
        .singleElement()
        .asString()
        .startsWith(start)
        .contains(text);
  }

  @Test
  void aServerMayHoldItsOwnPort() {
    var listening = HEALTHY.replace("0100007F", "00000000");

    assertThat(check(STOPPED, listening)).hasSize(1);
    assertThat(check(STOPPED, listening + "running s1 unit")).isEmpty();
  }

  @Test
  void theFailedDiskOfAnInstalledServerStopsNoChange() {
    assertThat(check(STOPPED, HEALTHY.replace("/d writable", "/d read-only")))
        .singleElement()
        .asString()
        .startsWith("warning");
  }

  @Test
  void aSlowAnswerIsNotAWrongClock() {
    assertThat(clocks(NEW, clock("10.0.0.3", 500, 501, 600))).isEmpty();
    assertThat(clocks(NEW, clock("10.0.0.3", 5, 5, 1)))
        .singleElement()
        .asString()
        .startsWith("warning: t.toml:7: the clock of 10.0.0.3 is at least 3 s ahead of");
    assertThat(clocks(NEW, clock("10.0.0.3", -300, -300, 1)))
        .singleElement()
        .asString()
        .startsWith("error: t.toml:7: the clock of 10.0.0.3 is at least 300 s behind");
    assertThat(clocks(STOPPED, clock("10.0.0.3", -300, -300, 1)))
        .singleElement()
        .asString()
        .startsWith("warning");
  }

  private static List<String> clocks(Observation seen, HostSurvey third) {
    var surveys = List.of(clock("10.0.0.1", 1, 1, 1), clock("10.0.0.2", 1, 1, 1), third);
    return HostChecks.checkClocks(FILE, seen, surveys).stream().map(Problem::line).toList();
  }

  /// The times are seconds after the survey was sent.
  private static HostSurvey clock(String host, long first, long last, long received) {
    var sent = Instant.ofEpochSecond(1000);
    return HostSurvey.parse(
        host,
        Stream.of(first, last).map(time -> "clock\t" + (1000 + time) + "000000").toList(),
        sent,
        sent.plusSeconds(received));
  }

  private static List<String> check(Observation seen, String facts) {
    var lines = facts.replace(' ', '\t').lines().toList();
    var survey = HostSurvey.parse("10.0.0.1", lines, Instant.EPOCH, Instant.EPOCH);
    return HostRules.check(FILE, seen, survey, 1 << 20).stream().map(Problem::line).toList();
  }

  private static Observation observation(List<Instance> instances) {
    return new Observation(
        FILE.topology().servers(), instances, ClusterState.unknown("no PD"), List.of());
  }
}
