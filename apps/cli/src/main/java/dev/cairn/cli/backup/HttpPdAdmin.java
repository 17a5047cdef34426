package dev.cairn.cli.backup;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.cairn.backup.cluster.PdAdmin;
import dev.cairn.backup.format.FullManifest.Keyspace;
import dev.cairn.tools.io.KeyspaceCreator;
import dev.cairn.tools.io.PdHttpClient;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Implements [PdAdmin] with PD's HTTP API.
record HttpPdAdmin(PdHttpClient http) implements PdAdmin {
  private static final String KEYSPACES = "/pd/api/v2/keyspaces";

  @Override
  public List<Keyspace> keyspaces() {
    var keyspaces = new ArrayList<Keyspace>();
    for (var entry : http.get(KEYSPACES).path("keyspaces")) {
      var config = new HashMap<String, String>();
      entry
          .path("config")
          .properties()
          .forEach(item -> config.put(item.getKey(), item.getValue().asText()));
      keyspaces.add(
          new Keyspace(
              entry.path("id").asInt(),
              entry.path("name").asText(),
              entry.path("state").asText(),
              config));
    }
    return keyspaces;
  }

  @Override
  public boolean canChooseKeyspaceIds() {
    return new KeyspaceCreator(http).canChooseIds();
  }

  @Override
  public void createKeyspace(int id, String name, Map<String, String> config) {
    var _ = new KeyspaceCreator(http).create(id, name, config);
  }

  @Override
  public void updateKeyspaceConfig(String name, Map<String, String> config) {
    var _ = http.send("PATCH", KEYSPACES + "/" + name + "/config", withConfig(config));
  }

  @Override
  public void setKeyspaceState(String name, String state) {
    var _ = http.send("PUT", KEYSPACES + "/" + name + "/state", object().put("state", state));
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
