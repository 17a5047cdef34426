package dev.cairn.cli.ctl;

import com.fasterxml.jackson.databind.JsonNode;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.net.http.JsonHttpClient;
import dev.cairn.net.pdapi.StoreResponse;
import dev.cairn.pd.cluster.StoreMeta;
import dev.cairn.rpc.channel.HostPort;
import dev.cairn.tools.io.PdHttpClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A client of one store's HTTP status port, at the address registered with PD.
record StoreStatusClient(long id, String name, HostPort address, JsonHttpClient http) {
  /// The store with this ID, or all stores that PD lists if it is null.
  static List<StoreStatusClient> of(PdHttpClient pd, JsonHttpClient http, @Nullable Long id) {
    var found = new ArrayList<StoreStatusClient>();
    for (var entry : pd.stores()) {
      var store = entry.store();
      if (id == null || store.id() == id) {
        found.add(
            new StoreStatusClient(
                store.id(), StoreNames.nameIn(store), statusAddress(store), http));
      }
    }
    if (found.isEmpty()) {
      throw new CairnException(
          ErrorCode.REQUEST_FAILED,
          id == null ? "the cluster has no stores yet" : "the cluster has no store " + id);
    }
    return found;
  }

  /// Rejects a remote store's loopback status address: on this machine it may belong to another
  /// process.
  static HostPort statusAddress(StoreResponse.Meta store) {
    var status = HostPort.parse(store.statusAddress(), "a status address");
    var clientAddress = HostPort.parse(store.address(), "a store's address");
    if (isLoopback(status) && !isLoopback(clientAddress)) {
      throw new CairnException(
          ErrorCode.REQUEST_FAILED,
          "%s advertises the status address %s, which only its own machine can reach; start it with --status-addr %s:%d"
              .formatted(StoreNames.describe(store), status, clientAddress.host(), status.port()));
    }
    return status;
  }

  private static boolean isLoopback(HostPort address) {
    return address.host().startsWith("127.")
        || address.host().equals("localhost")
        || address.host().equals("::1");
  }

  /// Such as `store 4 (s1)`.
  String describe() {
    return "store " + StoreMeta.title(id, name);
  }

  /// Sends a GET and returns the body. Throws [CairnException] on an error status or connection
  /// failure.
  String get(String path) {
    return send("GET", path, null);
  }

  /// Like [#get], for a POST.
  String post(String path, JsonNode body) {
    return send("POST", path, body.toString());
  }

  private String send(String method, String path, @Nullable String json) {
    try {
      var response = http.send(method, http.uri(address, path), json);
      if (response.statusCode() == 200) {
        return response.body();
      }
      throw new CairnException(
          ErrorCode.REQUEST_FAILED, describe() + " returned: " + response.body().strip());
    } catch (IOException failed) {
      throw new CairnException(
          ErrorCode.REQUEST_FAILED,
          "%s is unreachable at %s: %s".formatted(describe(), address, failed.getMessage()),
          failed);
    }
  }
}
