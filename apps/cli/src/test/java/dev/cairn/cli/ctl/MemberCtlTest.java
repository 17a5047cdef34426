package dev.cairn.cli.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.env.SystemEnv;
import dev.cairn.cli.Main;
import dev.cairn.cli.log.LogLevelRoute;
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

/// Tests `cairn ctl member`, `log`, `gc` and `keyspace` on a single real PD.
@Tag("full")
final class MemberCtlTest {
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  @TempDir private Path dir;
  private PdServer pd;

  @BeforeEach
  void start() {
    var config = PdConfig.of(dir.resolve("pd"), "http://127.0.0.1:0").with("name", "one");
    pd = PdServer.start(SystemEnv.create(), config, List.of(LogLevelRoute.of(false)));
  }

  @AfterEach
  void stop() {
    pd.close();
  }

  private String member(int code, String... arguments) {
    return ctl(code, "member", arguments);
  }

  private String ctl(int code, String command, String... arguments) {
    var line = new ArrayList<>(List.of("ctl", command));
    line.addAll(List.of(arguments));
    line.addAll(List.of("--pd", pd.clientAddress()));
    out.getBuffer().setLength(0);
    err.getBuffer().setLength(0);
    var console = new Console(new PrintWriter(out, true), new PrintWriter(err, true));
    assertThat(Main.run(console, line.toArray(String[]::new))).as(err.toString()).isEqualTo(code);
    return code == Exit.OK ? out.toString() : err.toString();
  }

  @Test
  void theMembersAreShownWithTheirPriorities() {
    assertThat(member(Exit.OK, "leader_priority", "one", "5")).isEqualToIgnoringNewLines("success");
    assertThat(member(Exit.OK).lines())
        .hasSize(2)
        .last()
        .asString()
        .startsWith("one ")
        .contains("http://" + pd.clientAddress(), "leader", "ok", "5");
    assertThat(member(Exit.OK, "leader", "show")).isEqualToIgnoringNewLines("one");
  }

  @Test
  void theLogLevelChangesAtRunTime() {
    assertThat(ctl(Exit.OK, "log", "error").lines().toList())
        .last()
        .asString()
        .matches("one +error");
    assertThat(ctl(Exit.FAILED, "log", "loud"))
        .contains("\"loud\" is not one of debug, info, warn");
    assertThat(ctl(Exit.OK, "log").lines().toList()).last().asString().matches("one +error");
  }

  @Test
  void theGcOwnerIsShownAndChanged() {
    assertThat(ctl(Exit.OK, "gc", "owner", "client")).contains("cluster: client");
    assertThat(ctl(Exit.FAILED, "gc", "owner", "tidb")).contains("must be pd or client");
    assertThat(ctl(Exit.FAILED, "gc", "owner", "pd", "--keyspace", "bank"))
        .contains("keyspace does not exist: bank");
    assertThat(ctl(Exit.OK, "gc")).containsPattern("cluster +- +client +0 +0");
    ctl(Exit.OK, "gc", "owner", "pd");
    assertThat(ctl(Exit.OK, "gc")).containsPattern("cluster +- +pd ");
  }

  @Test
  void keyspacesAreCreatedAndChanged() {
    assertThat(ctl(Exit.OK, "keyspace", "create", "shop"))
        .isEqualToIgnoringNewLines("keyspace shop, id 1, is enabled");
    assertThat(ctl(Exit.OK, "keyspace", "set", "shop", "disabled")).contains("is disabled");
    assertThat(ctl(Exit.FAILED, "keyspace", "set", "bank", "disabled"))
        .contains("keyspace does not exist: bank");
    assertThat(ctl(Exit.OK, "keyspace").lines()).hasSize(3).last().asString().contains("shop");
  }

  @Test
  void rejectedChangesGiveAReason() {
    assertThat(member(Exit.FAILED, "delete", "name", "one"))
        .contains("cannot remove PD 'one': it is the only voter");
    assertThat(member(Exit.FAILED, "delete", "id", "9")).contains("not found, pd: 9");
    assertThat(member(Exit.FAILED, "leader", "resign")).contains("no other PD member is alive");
    assertThat(member(Exit.FAILED, "leader", "transfer", "two")).contains("not found, pd: two");
    assertThat(member(Exit.USAGE, "leader", "transfer")).contains("leader transfer NAME");
    assertThat(member(Exit.USAGE, "delete", "one", "two")).contains("delete name");
  }
}
