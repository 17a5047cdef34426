package dev.cairn.net.access;

import dev.cairn.net.channel.HostPort;
import dev.cairn.net.tls.Tls;
import java.net.InetSocketAddress;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Warns about a port that other machines can use without TLS.
public final class PlaintextWarning {
  private static final Logger log = LoggerFactory.getLogger(PlaintextWarning.class);

  private PlaintextWarning() {}

  /// Logs the warning if it applies to the resolved address that `flag` set.
  public static void logIfExposed(String flag, InetSocketAddress listen, Tls tls) {
    if (isExposed(listen, tls)) {
      log.atWarn()
          .addKeyValue("flag", flag)
          .addKeyValue("address", HostPort.of(listen))
          .log(
              "listening beyond loopback without TLS: anyone who can reach this port can use it;"
                  + " see docs/operate/security.md to set up certificates");
    }
  }

  static boolean isExposed(InetSocketAddress listen, Tls tls) {
    return !tls.isOn() && !listen.getAddress().isLoopbackAddress();
  }
}
