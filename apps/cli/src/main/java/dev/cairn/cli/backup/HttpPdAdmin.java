package dev.cairn.cli.backup;

import static dev.cairn.net.pdapi.KeyspaceResponse.ROUTE;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.cairn.backup.cluster.PdAdmin;
import dev.cairn.backup.format.FullManifest.Keyspace;
import dev.cairn.tools.io.PdHttpClient;
import java.util.List;
import java.util.Map;

/// Implements [PdAdmin] with PD's HTTP API.
record HttpPdAdmin(PdHttpClient http) implements PdAdmin {
  @Override
  public List<Keyspace> keyspaces() {
    return http.keyspaces().stream()
        .map(found -> new Keyspace(found.id(), found.name(), found.state(), found.config()))
        .toList();
  }

  @Override
  public void createKeyspace(int id, String name, Map<String, String> config) {
    var _ = http.createKeyspace(id, name, config);
  }

  @Override
  public void updateKeyspaceConfig(String name, Map<String, String> config) {
    var _ = http.send("PATCH", ROUTE + "/" + name + "/config", withConfig(config));
  }

  @Override
  public void setKeyspaceState(String name, String state) {
    var _ = http.send("PUT", ROUTE + "/" + name + "/state", object().put("state", state));
  }

  @Override
  public void resetTimestamp(long timestamp, boolean force) {
    var body = object().put("tso", Long.toString(timestamp)).put("force-use-larger", force);
    var _ = http.send("POST", "/admin/reset-ts", body);
  }

  private static ObjectNode withConfig(Map<String, String> config) {
    var body = object();
    var entries = body.putObject("config");
    config.forEach(entries::put);
    return body;
  }

  private static ObjectNode object() {
    return JsonNodeFactory.instance.objectNode();
  }
}
