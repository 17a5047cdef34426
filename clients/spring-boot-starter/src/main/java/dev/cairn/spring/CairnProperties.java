package dev.cairn.spring;

import dev.cairn.client.CairnClient;
import dev.cairn.client.CairnClientBuilder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/// The properties `cairn.*`. They have the meanings and defaults of [CairnClientBuilder]. An
/// unknown one stops the start, since a misspelt keyspace or TLS file must not go unnoticed.
///
/// @param pd `host:port` of the PD members
@ConfigurationProperties(prefix = "cairn", ignoreUnknownFields = false)
public record CairnProperties(
    @DefaultValue("127.0.0.1:2379") List<String> pd,
    @Nullable String keyspace,
    @Nullable Duration timeout,
    @Nullable Duration connectTimeout,
    @Nullable Duration requestTimeout,
    @DefaultValue Tls tls) {
  /// The paths of PEM files.
  public record Tls(@Nullable String ca, @Nullable String certificate, @Nullable String key) {
    private void applyTo(CairnClientBuilder builder) {
      if (certificate == null && key == null) {
        Optional.ofNullable(ca).map(Path::of).ifPresent(builder::tls);
      } else if (certificate == null || key == null) {
        throw new IllegalArgumentException(
            "set both cairn.tls.certificate and cairn.tls.key, or neither");
      } else if (ca == null) {
        builder.tlsWithDefaultCas(Path.of(certificate), Path.of(key));
      } else {
        builder.tls(Path.of(ca), Path.of(certificate), Path.of(key));
      }
    }
  }

  CairnClientBuilder toBuilder() {
    var builder = CairnClient.builder(String.join(",", pd));
    Optional.ofNullable(keyspace).ifPresent(builder::keyspace);
    Optional.ofNullable(timeout).ifPresent(builder::timeout);
    Optional.ofNullable(connectTimeout).ifPresent(builder::connectTimeout);
    Optional.ofNullable(requestTimeout).ifPresent(builder::requestTimeout);
    tls.applyTo(builder);
    return builder;
  }
}
