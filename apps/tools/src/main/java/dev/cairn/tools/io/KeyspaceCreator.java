package dev.cairn.tools.io;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import java.util.Map;

/// Creates keyspaces with the ids that they have in another cluster. Blocking.
public record KeyspaceCreator(PdHttpClient pd) {
  private static final String KEYSPACES = "/pd/api/v2/keyspaces";

  /// False for a PD of release 0.4 or earlier, which only assigns ids in sequence.
  public boolean canChooseIds() {
    return pd.get(KEYSPACES + "?limit=1").has("next_id");
  }

  /// Creates an enabled keyspace, and returns PD's record of it. Throws unless it has this id.
  public JsonNode create(int id, String name, Map<String, String> config) {
    var body = JsonNodeFactory.instance.objectNode().put("name", name);
    config.forEach(body.putObject("config")::put);
    if (canChooseIds()) {
      return pd.send("POST", KEYSPACES + "/id/" + id, body);
    }
    var existing = pd.get(KEYSPACES).path("keyspaces");
    if (existing.path(existing.size() - 1).path("id").asInt() + 1 != id) {
      throw new CairnException(
          ErrorCode.REQUEST_FAILED,
          "cannot create keyspace %s with id %d: this release of PD only assigns ids in sequence, so upgrade it"
              .formatted(name, id));
    }
    var created = pd.send("POST", KEYSPACES, body);
    if (created.path("id").asInt() != id) {
      throw new CairnException(
          ErrorCode.REQUEST_FAILED,
          "PD has given keyspace %s the id %s instead of %d; use a new cluster of this release"
              .formatted(name, created.path("id"), id));
    }
    return created;
  }
}
