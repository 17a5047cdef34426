package dev.cairn.net.access;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.rpc.channel.HostPort;
import java.net.InetSocketAddress;

/// Refuses to listen without TLS on an address that other machines can reach.
///
/// @param remedy tells the user how to proceed
public record PlaintextCheck(String remedy) {
  /// The setting of every server that turns the check off.
  public static final String SETTING = "security.allow-plaintext";

  /// If this environment variable is `true`, a store or PD member skips the check. The operator
  /// sets it, because it does not know an image's release, and the previous one refuses [#SETTING].
  public static final String VARIABLE = "CAIRN_ALLOW_PLAINTEXT";

  /// Throws [CairnException] (CONFIG_INVALID) unless `listen`, which `name` sets, is on loopback.
  public void requireLoopback(String name, HostPort listen) {
    if (!isLoopback(listen.host())) {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID,
          "%s %s is not a loopback address and has no TLS, so anyone who can reach it could use it; %s"
              .formatted(name, listen, remedy));
    }
  }

  /// False also for a name that does not resolve.
  public static boolean isLoopback(String host) {
    var socket = new InetSocketAddress(host, 0);
    return !socket.isUnresolved() && socket.getAddress().isLoopbackAddress();
  }
}
