package dev.cairn.cli.ctl;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.cairn.cli.terminal.Console;
import dev.cairn.tools.io.TextTable;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `cairn ctl cluster`.
@Command(
    name = "cluster",
    mixinStandardHelpOptions = true,
    description = {
      "Shows the cluster ID, version and bootstrap time.",
      "",
      "REPLICATED says whether the first Region has all its replicas.",
      ""
    })
final class ClusterCtl implements Callable<Integer> {
  private final Console console;

  @Mixin private final CtlFlags flags = new CtlFlags();

  ClusterCtl(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() {
    var pd = flags.http();
    var cluster = pd.get("/cluster");
    var status = pd.get("/cluster/status");
    var version = pd.get("/config/cluster-version");
    var response = JsonNodeFactory.instance.objectNode();
    response.set("cluster", cluster);
    response.set("status", status);
    response.set("version", version);
    var bootstrapTime = status.path("raft_bootstrap_time").asText();
    var table =
        new TextTable("CLUSTER", "VERSION", "REPLICAS", "BEGUN", "REPLICATED")
            .row(
                cluster.path("id").asText(),
                version.asText(),
                cluster.path("max_peer_count").asText(),
                bootstrapTime.startsWith("0001") ? "not yet: start a store" : bootstrapTime,
                status.path("is_initialized").asBoolean() ? "yes" : "not yet");
    return flags.show(console, response, table);
  }
}
