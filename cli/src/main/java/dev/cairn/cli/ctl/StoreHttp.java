package dev.cairn.cli.ctl;

import com.fasterxml.jackson.databind.JsonNode;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.net.channel.HostPort;
import dev.cairn.tools.io.JsonHttp;
import dev.cairn.tools.io.PdHttp;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A store's status port.
///
/// @param id the store
/// @param address where PD says it is
record StoreHttp(long id, HostPort address, JsonHttp http) {
  /// All stores of a cluster that are there, or the one with that id.
  static List<StoreHttp> of(PdHttp pd, JsonHttp http, @Nullable Long id) {
    var found = new ArrayList<StoreHttp>();
    for (var one : pd.get("/stores").path("stores")) {
      var store = one.path("store");
      if (id == null || store.path("id").asLong() == id) {
        found.add(new StoreHttp(store.path("id").asLong(), statusAddress(store), http));
      }
    }
    if (found.isEmpty()) {
      throw new CairnException(
          ErrorCode.REQUEST_FAILED,
          id == null ? "the cluster has no store yet" : "the cluster has no store " + id);
    }
    return found;
  }

  /// A store that tells others no address of its own cannot be asked: something else may be there
  /// on the machine that asks.
  private static HostPort statusAddress(JsonNode store) {
    var status = HostPort.parse(store.path("status_address").asText(), "a status address");
    var clients = HostPort.parse(store.path("address").asText(), "a store's address");
    if (isLoopback(status) && !isLoopback(clients)) {
      throw new CairnException(
          ErrorCode.REQUEST_FAILED,
          "store %s says that its status port is %s, where only its own machine can reach it; start it with --status-addr %s:%d"
              .formatted(store.path("id").asText(), status, clients.host(), status.port()));
    }
    return status;
  }

  private static boolean isLoopback(HostPort address) {
    return address.host().startsWith("127.")
        || address.host().equals("localhost")
        || address.host().equals("::1");
  }

  /// What the store answers. Throws [CairnException] if it refuses, or is not there.
  String ask(String path) {
    return send("GET", path, null);
  }

  /// The same for a change.
  String change(String path, JsonNode form) {
    return send("POST", path, form.toString());
  }

  private String send(String method, String path, @Nullable String json) {
    try {
      var answer = http.send(method, http.uri(address, path), json);
      if (answer.statusCode() == 200) {
        return answer.body();
      }
      throw new CairnException(
          ErrorCode.REQUEST_FAILED, "store " + id + " says: " + answer.body().strip());
    } catch (IOException failed) {
      throw new CairnException(
          ErrorCode.REQUEST_FAILED,
          "store %d does not answer on %s: %s".formatted(id, address, failed),
          failed);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new CairnException(ErrorCode.REQUEST_FAILED, "interrupted", interrupted);
    }
  }
}
