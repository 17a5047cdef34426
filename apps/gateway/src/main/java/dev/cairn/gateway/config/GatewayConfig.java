package dev.cairn.gateway.config;

import static com.google.common.base.Preconditions.checkArgument;

import dev.cairn.base.config.ByteSize;
import dev.cairn.base.config.ConfigBinder;
import dev.cairn.base.config.ConfigRecords;
import dev.cairn.base.config.ConfigSource;
import dev.cairn.base.config.Default;
import dev.cairn.client.CairnClient;
import dev.cairn.client.CairnClientBuilder;
import dev.cairn.rpc.tls.TlsConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// The configuration file. A source without an address is off.
public record GatewayConfig(
    @Default("") String mapping,
    @Default("127.0.0.1:9464") String statusAddr,
    @Default("168h") Duration retention,
    @Default("20000") int maxSeries,
    @Default("5000") int maxSeriesPerDevice,
    Security security,
    Kept kept,
    Cairn cairn,
    Mqtt mqtt,
    Opcua opcua,
    Otlp otlp) {
  public GatewayConfig {
    checkArgument(
        retention.toSeconds() >= 1 && retention.toDays() <= 36_500,
        "retention must be between a second and 100 years");
    checkArgument(maxSeries > 0, "max-series must be positive");
    checkArgument(maxSeriesPerDevice > 0, "max-series-per-device must be positive");
  }

  public static GatewayConfig of(ConfigSource file) {
    return ConfigBinder.bind(ConfigRecords.defaults(GatewayConfig.class), file);
  }

  /// @param allowPlaintext whether to listen without TLS on an address other than loopback
  public record Security(@Default("false") boolean allowPlaintext) {}

  /// The limits on the messages that gave no value, or not all of their values.
  public record Kept(@Default("256MiB") ByteSize maxSize, @Default("168h") Duration maxAge) {
    public Kept {
      checkArgument(maxSize.bytes() >= 1 << 10, "max-size must be at least 1KiB");
      checkArgument(
          maxAge.toSeconds() >= 1 && maxAge.toDays() <= 36_500,
          "max-age must be between a second and 100 years");
    }
  }

  /// Where readings are stored.
  public record Cairn(
      @Default("127.0.0.1:2379") List<String> pd,
      @Default("") String keyspace,
      @Default("gateway/") String prefix,
      TlsFiles tls) {
    public Cairn {
      checkArgument(!pd.isEmpty(), "pd needs an address");
      checkArgument(
          tls.certPath.isEmpty() || !tls.caPath.isEmpty(), "tls.cert-path needs tls.ca-path");
    }

    public CairnClientBuilder client() {
      var client = CairnClient.builder(String.join(",", pd)).ioThreads(1);
      if (!tls.caPath.isEmpty()) {
        client =
            tls.certPath.isEmpty()
                ? client.tls(Path.of(tls.caPath))
                : client.tls(Path.of(tls.caPath), Path.of(tls.certPath), Path.of(tls.keyPath));
      }
      return keyspace.isEmpty() ? client : client.keyspace(keyspace);
    }
  }

  /// The broker.
  public record Mqtt(
      @Default("") String addr,
      @Default("cairn-gateway") String clientId,
      @Default("") String username,
      @Default("") String passwordPath,
      @Default("false") boolean allowUnverifiedServer,
      @Default("64KiB") ByteSize maxPayload,
      TlsFiles tls) {
    public Mqtt {
      checkArgument(!clientId.isEmpty(), "client-id must not be empty, as it names the session");
      checkArgument(!username.isEmpty() || passwordPath.isEmpty(), "password-path needs username");
      checkArgument(
          maxPayload.bytes() > 0 && maxPayload.bytes() <= 1 << 20,
          "max-payload must be between 1B and 1MiB");
    }
  }

  /// The OPC UA server.
  public record Opcua(
      @Default("") String url,
      @Default("1s") Duration interval,
      @Default("server") Time time,
      @Default("") String username,
      @Default("") String passwordPath,
      @Default("false") boolean allowUnverifiedServer,
      TlsFiles tls) {
    /// Which time a value gets.
    public enum Time {
      SERVER,
      ARRIVAL
    }

    public Opcua {
      checkArgument(
          url.isEmpty() || url.matches("opc\\.tcp://[^/@\\s]+:[0-9]+(/.*)?"),
          "url must have the form opc.tcp://HOST:PORT[/PATH]");
      checkArgument(interval.toMillis() > 0, "interval must be at least 1ms");
      checkArgument(!username.isEmpty() || passwordPath.isEmpty(), "password-path needs username");
      checkArgument(
          tls.caPath.isEmpty() == tls.certPath.isEmpty(),
          "a secure channel needs tls.ca-path, tls.cert-path and tls.key-path");
    }
  }

  /// The port for OpenTelemetry metrics.
  ///
  /// @param deviceAttributes the first of these that a resource has names its device
  /// @param seriesTimeout a series ends after this time without a new point
  /// @param maxExportSize after decompression
  public record Otlp(
      @Default("") String addr,
      @Default("") String tokenPath,
      @Default("device.id,service.instance.id,service.name") List<String> deviceAttributes,
      @Default("5m") Duration seriesTimeout,
      @Default("2MiB") ByteSize maxExportSize,
      @Default("20000") int maxExportValues,
      TlsFiles tls) {
    public Otlp {
      checkArgument(
          seriesTimeout.toSeconds() >= 1 && seriesTimeout.toDays() <= 36_500,
          "series-timeout must be between a second and 100 years");
      checkArgument(
          maxExportSize.bytes() >= 1 << 10 && maxExportSize.bytes() <= 64 << 20,
          "max-export-size must be between 1KiB and 64MiB");
      checkArgument(
          maxExportValues > 0 && maxExportValues <= 1_000_000,
          "max-export-values must be between 1 and 1000000");
      checkArgument(
          tls.caPath.isEmpty() || !tls.certPath.isEmpty(), "tls.ca-path needs tls.cert-path");
    }
  }

  /// PEM files.
  public record TlsFiles(
      @Default("") String caPath, @Default("") String certPath, @Default("") String keyPath) {
    public TlsFiles {
      checkArgument(certPath.isEmpty() == keyPath.isEmpty(), "set both cert-path and key-path");
    }

    public TlsConfig toConfig() {
      return new TlsConfig(caPath, certPath, keyPath, List.of());
    }
  }
}
