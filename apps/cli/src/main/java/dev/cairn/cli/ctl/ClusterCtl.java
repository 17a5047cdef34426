package dev.cairn.cli.ctl;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.cairn.tools.io.TextTable;
import picocli.CommandLine.Command;

/// `cairn ctl cluster`.
@Command(
    name = "cluster",
    description = {
      "Shows the cluster ID, version and bootstrap time.",
      "",
      "REPLICATED says whether the first Region has all its replicas.",
      ""
    })
final class ClusterCtl extends CtlSubcommand {
  @Override
  public Integer call() {
    var pd = http();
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
    return show(response, table);
  }
}
