package dev.cairn.tools.io;

import static dev.cairn.net.pdapi.KeyspaceResponse.ROUTE;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.net.pdapi.KeyspaceResponse;
import java.util.Map;

/// Creates keyspaces with the ids that they have in another cluster. Blocking.
public record KeyspaceCreator(PdHttpClient pd) {
  /// False for a PD of release 0.4 or earlier, which only assigns ids in sequence.
  public boolean canChooseIds() {
    return pd.get(ROUTE + "?limit=1", KeyspaceResponse.Page.class).nextId() != null;
  }

  /// Creates an enabled keyspace, and returns PD's record of it. Throws unless it has this id.
  public KeyspaceResponse create(int id, String name, Map<String, String> config) {
    var body = JsonNodeFactory.instance.objectNode().put("name", name);
    config.forEach(body.putObject("config")::put);
    if (canChooseIds()) {
      return pd.send("POST", ROUTE + "/id/" + id, body, KeyspaceResponse.class);
    }
    if (pd.keyspaces().getLast().id() + 1 != id) {
      throw new CairnException(
          ErrorCode.REQUEST_FAILED,
          "cannot create keyspace %s with id %d: this release of PD only assigns ids in sequence, so upgrade it"
              .formatted(name, id));
    }
    var created = pd.send("POST", ROUTE, body, KeyspaceResponse.class);
    if (created.id() != id) {
      throw new CairnException(
          ErrorCode.REQUEST_FAILED,
          "PD has given keyspace %s the id %s instead of %d; use a new cluster of this release"
              .formatted(name, created.id(), id));
    }
    return created;
  }
}
