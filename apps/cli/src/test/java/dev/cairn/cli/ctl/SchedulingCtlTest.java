package dev.cairn.cli.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.env.SystemEnv;
import dev.cairn.cli.Main;
import dev.cairn.cli.terminal.Console;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.pd.PdServer;
import dev.cairn.pd.config.PdConfig;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `cairn ctl config`, `scheduler` and `operator` on a real PD.
@Tag("full")
final class SchedulingCtlTest {
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  @TempDir private Path dir;
  private PdServer pd;

  @BeforeEach
  void start() {
    pd = PdServer.start(SystemEnv.create(), PdConfig.of(dir.resolve("pd"), "http://127.0.0.1:0"));
  }

  @AfterEach
  void stop() {
    pd.close();
  }

  private String ctl(int code, String... arguments) {
    var line = new ArrayList<>(List.of("ctl"));
    line.addAll(List.of(arguments));
    line.addAll(List.of("--pd", pd.clientAddress()));
    out.getBuffer().setLength(0);
    err.getBuffer().setLength(0);
    var console = new Console(new PrintWriter(out, true), new PrintWriter(err, true));
    assertThat(Main.run(console, line.toArray(String[]::new))).as(err.toString()).isEqualTo(code);
    return code == Exit.OK ? out.toString() : err.toString();
  }

  @Test
  void settingsAreShownAndChanged() {
    assertThat(ctl(Exit.OK, "config", "show"))
        .containsPattern("schedule +leader-schedule-limit +4\n")
        .containsPattern("replication +max-replicas +3\n")
        .containsPattern("replication +location-labels +-\n");
    assertThat(ctl(Exit.OK, "config", "set", "leader-schedule-limit", "9"))
        .isEqualTo("The config is updated.\n");
    assertThat(ctl(Exit.OK, "config", "show", "--json")).contains("\"leader-schedule-limit\" : 9");
    assertThat(ctl(Exit.FAILED, "config", "set", "leader-shedule-limit", "9"))
        .contains("did you mean 'leader-schedule-limit'?");
  }

  @Test
  void schedulersAreAddedAndRemoved() {
    assertThat(ctl(Exit.OK, "scheduler", "list"))
        .containsPattern("balance-leader-scheduler +on +\\{\"batch\":4}\n");
    ctl(Exit.OK, "scheduler", "pause", "balance-leader-scheduler", "60");
    assertThat(ctl(Exit.OK, "scheduler", "list"))
        .containsPattern("balance-leader-scheduler +paused");
    ctl(Exit.OK, "scheduler", "add", "shuffle-leader-scheduler");
    ctl(Exit.OK, "scheduler", "remove", "balance-leader-scheduler");
    assertThat(ctl(Exit.OK, "scheduler", "list", "--json"))
        .contains("shuffle-leader-scheduler")
        .doesNotContain("balance-leader-scheduler");
    assertThat(ctl(Exit.FAILED, "scheduler", "add", "evict-leader-scheduler"))
        .contains("requires store_id");
    assertThat(ctl(Exit.USAGE, "scheduler", "add", "shuffle-region-scheduler", "7"))
        .contains("shuffle-region-scheduler takes no arguments");
  }

  @Test
  void aScatterRangeSchedulerIsListedUnderItsName() {
    ctl(Exit.OK, "scheduler", "add", "scatter-range-scheduler", "t \\x80", "t0", "t");
    assertThat(ctl(Exit.OK, "scheduler", "list"))
        .contains("\"start-key\":\"t%20%80\",\"end-key\":\"t0\",\"range-name\":\"t\"");
    ctl(Exit.OK, "scheduler", "set", "scatter-range-t", "end-key", "u");
    assertThat(ctl(Exit.OK, "scheduler", "list")).contains("\"end-key\":\"u\"");
    ctl(Exit.OK, "scheduler", "remove", "scatter-range-t");
    assertThat(ctl(Exit.FAILED, "scheduler", "remove", "scatter-range-t"))
        .contains("is not enabled");
  }

  @Test
  void operatorsReachPdAndRejectionsAreReported() {
    assertThat(ctl(Exit.OK, "operator", "list")).isEqualTo("REGION  OPERATOR  KIND  STEPS\n");
    assertThat(ctl(Exit.FAILED, "operator", "add", "transfer-leader", "2", "1"))
        .contains("region 2 not found");
    assertThat(ctl(Exit.USAGE, "operator", "add", "transfer-leader", "2"))
        .contains("transfer-leader needs region_id, to_store_id");
    assertThat(ctl(Exit.USAGE, "operator", "add", "fly", "2")).contains("unknown operator 'fly'");
    assertThat(ctl(Exit.FAILED, "operator", "remove", "2")).contains("region 2 has no operator");
  }

  @Test
  void aSchedulerNameIsNotReadAsAUrl() {
    var _ = ctl(Exit.FAILED, "scheduler", "remove", "balance-leader-scheduler?");
    assertThat(ctl(Exit.OK, "scheduler", "list")).contains("balance-leader-scheduler");
  }

  @Test
  void aStoreSettingCannotBeTemporary() {
    assertThat(
            ctl(
                Exit.FAILED,
                "config",
                "set",
                "--store",
                "all",
                "log.level",
                "debug",
                "--for",
                "60"))
        .contains("--for cannot be combined with --store");
  }

  @Test
  void leaderTransferAcceptsUpstreamSyntax() {
    assertThat(ctl(Exit.FAILED, "transfer-region-leader", "2", "1")).contains("region 2 not found");
    assertThat(ctl(Exit.FAILED, "--host", "h1:20160", "transfer-region-leader", "2", "1"))
        .contains("cluster not bootstrapped");
  }
}
