package dev.cairn.cli.http;

import dev.cairn.base.config.Default;
import dev.cairn.base.config.LogFileConfig;
import dev.cairn.http.HttpApiConfig;
import dev.cairn.rpc.tls.TlsConfig;
import java.time.Duration;
import java.util.List;

/// The configuration file of `cairn http`, which docs/develop/http.md describes.
public record HttpSettings(
    @Default("127.0.0.1:" + HttpApiConfig.DEFAULT_PORT) String addr,
    @Default("") String statusAddr,
    @Default("") String keyspace,
    @Default("10s") Duration timeout,
    Log log,
    Security security) {
  public HttpSettings {
    if (!timeout.isPositive()) {
      throw new IllegalArgumentException("timeout must be positive");
    }
  }

  /// `[log]`.
  public record Log(@Default("info") String level, LogFileConfig file) {
    public Log {
      if (!List.of("debug", "info", "warn", "error").contains(level)) {
        throw new IllegalArgumentException("level must be debug, info, warn or error");
      }
    }
  }

  /// `[security]`.
  public record Security(
      @Default("") String caPath,
      @Default("") String certPath,
      @Default("") String keyPath,
      @Default("false") boolean allowPlaintext) {
    TlsConfig tls() {
      return new TlsConfig(caPath, certPath, keyPath, List.of());
    }
  }
}
