package dev.cairn.gateway;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.gateway.config.GatewayConfig;
import dev.cairn.net.access.PlaintextCheck;
import dev.cairn.rpc.channel.HostPort;

/// Refuses the settings that would expose a port or a password, unless the file allows that.
final class SecurityChecks {
  private static final String ALLOW = "allow this with " + PlaintextCheck.SETTING + " = true";

  private SecurityChecks() {}

  /// Throws [CairnException] (CONFIG_INVALID).
  static void check(GatewayConfig config) {
    if (!config.security().allowPlaintext()) {
      checkPorts(config);
    }
    var mqtt = config.mqtt();
    if (!mqtt.addr().isEmpty() && !mqtt.allowUnverifiedServer()) {
      checkPassword("mqtt", mqtt.passwordPath(), mqtt.tls(), "mqtt.tls.ca-path");
    }
    var opcua = config.opcua();
    if (!opcua.url().isEmpty() && !opcua.allowUnverifiedServer()) {
      checkPassword(
          "opcua", opcua.passwordPath(), opcua.tls(), "opcua.tls.ca-path, cert-path and key-path");
    }
  }

  private static void checkPorts(GatewayConfig config) {
    new PlaintextCheck(ALLOW)
        .requireLoopback("status-addr", HostPort.parse(config.statusAddr(), "status-addr"));
    var otlp = config.otlp();
    if (!otlp.addr().isEmpty() && !otlp.tls().toConfig().isOn()) {
      new PlaintextCheck("set otlp.tls.cert-path and key-path, or " + ALLOW)
          .requireLoopback("otlp.addr", HostPort.parse(otlp.addr(), "otlp.addr"));
    }
  }

  /// Loopback is no exception: any local user can take the port while the server is down.
  private static void checkPassword(
      String section, String passwordPath, GatewayConfig.TlsFiles tls, String files) {
    if (!passwordPath.isEmpty() && !tls.toConfig().isOn()) {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID,
          "%1$s.password-path: the password would go to a server that is not verified; set %2$s, or allow this with %1$s.allow-unverified-server = true"
              .formatted(section, files));
    }
  }
}
