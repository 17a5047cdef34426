package dev.cairn.dashboard;

import dev.cairn.pd.cluster.StoreMeta;
import org.jspecify.annotations.Nullable;

/// Where PD can ask a node for its readiness.
sealed interface StatusEndpoint {
  /// @param address `host:port`, as the node reported it
  record At(String address) implements StatusEndpoint {}

  record Unreachable(String reason) implements StatusEndpoint {}

  /// The status port of a store. A wildcard host stands for the store's own. On another machine a
  /// loopback address is not used, because it would lead to a different process.
  static StatusEndpoint of(StoreMeta store) {
    var status = store.endpoints().status();
    if (status.isEmpty()) {
      return new Unreachable("the store has no status address");
    }
    var host = host(status);
    if (host.equals("0.0.0.0") || host.equals("[::]")) {
      return new At(host(store.address()) + status.substring(host.length()));
    }
    return isLoopback(host) && !isLoopback(host(store.address()))
        ? new Unreachable("the store advertises a loopback status address")
        : new At(status);
  }

  /// The client port of a member with this origin, which is null if it has none.
  static StatusEndpoint ofOrigin(@Nullable String origin) {
    return origin == null
        ? new Unreachable("the member has no client URL yet")
        : new At(origin.substring(origin.indexOf("://") + "://".length()));
  }

  private static String host(String address) {
    return address.replaceFirst(":[0-9]*$", "");
  }

  private static boolean isLoopback(String host) {
    return host.matches("127\\.[0-9.]+|localhost|\\[::1]");
  }
}
