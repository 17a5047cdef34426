package dev.cairn.cli.server;

import dev.cairn.net.access.PlaintextCheck;
import dev.cairn.pd.PdConfigCheck;
import dev.cairn.pd.config.PdConfig;
import dev.cairn.rpc.channel.HostPort;
import dev.cairn.server.config.StoreServerConfig;

/// Applies a [PlaintextCheck] to the ports of a store or a PD member.
public final class ListenAddresses {
  /// For `cairn store` and `cairn pd`.
  static final PlaintextCheck OF_SERVER =
      new PlaintextCheck(
          "set up TLS (docs/operate/security.md), or allow this with --set %1$s=true, or with %1$s = true in the configuration file or a topology file's [pd-config] and [store-config]"
              .formatted(PlaintextCheck.SETTING));

  private ListenAddresses() {}

  public static void check(StoreServerConfig store, PlaintextCheck check) {
    if (store.security().tls().isOn() || isAllowed(store.security().allowPlaintext())) {
      return;
    }
    var server = store.server();
    check.requireLoopback("server.addr", HostPort.parse(server.addr(), "server.addr"));
    if (!server.statusAddr().isEmpty()) {
      check.requireLoopback(
          "server.status-addr", HostPort.parse(server.statusAddr(), "server.status-addr"));
    }
  }

  public static void check(PdConfig pd, PlaintextCheck check) {
    if (!pd.security().tls().isOn() && !isAllowed(pd.security().allowPlaintext())) {
      PdConfigCheck.listenAddresses(pd).forEach(check::requireLoopback);
    }
  }

  private static boolean isAllowed(boolean setting) {
    return setting || Boolean.parseBoolean(System.getenv(PlaintextCheck.VARIABLE));
  }
}
