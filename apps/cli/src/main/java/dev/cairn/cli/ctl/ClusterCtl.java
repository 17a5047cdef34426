package dev.cairn.cli.ctl;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.cairn.net.pdapi.ClusterResponse;
import dev.cairn.net.pdapi.PdJson;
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
    var identity = PdJson.read("/cluster", cluster, ClusterResponse.class);
    var state = PdJson.read("/cluster/status", status, ClusterResponse.Status.class);
    var table =
        new TextTable("CLUSTER", "VERSION", "REPLICAS", "BEGUN", "REPLICATED")
            .row(
                identity.id(),
                version.asText(),
                identity.maxPeerCount(),
                state.isBootstrapped() ? state.raftBootstrapTime() : "not yet: start a store",
                state.isInitialized() ? "yes" : "not yet");
    return show(response, table);
  }
}
