package dev.cairn.spring;

import dev.cairn.client.CairnClient;
import dev.cairn.client.CairnClientBuilder;
import java.io.FileNotFoundException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.ResourceUtils;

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
  /// PEM files, as paths or `file:` URLs.
  public record Tls(@Nullable String ca, @Nullable String certificate, @Nullable String key) {
    private void applyTo(CairnClientBuilder builder) {
      // A property cannot be removed, so this is how a test overrides the application's TLS.
      if ("".equals(ca) && "".equals(certificate) && "".equals(key)) {
        return;
      }
      if (certificate == null && key == null) {
        Optional.ofNullable(ca).map(Tls::path).ifPresent(builder::tls);
      } else if (certificate == null || key == null) {
        throw new IllegalArgumentException(
            "set both cairn.tls.certificate and cairn.tls.key, or neither");
      } else if (ca == null) {
        builder.tlsWithDefaultCas(path(certificate), path(key));
      } else {
        builder.tls(path(ca), path(certificate), path(key));
      }
    }

    private static Path path(String location) {
      try {
        return ResourceUtils.getFile(location).toPath();
      } catch (FileNotFoundException e) {
        throw new IllegalArgumentException("cairn.tls needs files: " + e.getMessage(), e);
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
