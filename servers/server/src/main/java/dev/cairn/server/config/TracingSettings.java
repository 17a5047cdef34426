package dev.cairn.server.config;

import static dev.cairn.base.config.Online.Effect.AT_ONCE;
import static dev.cairn.base.config.Online.Effect.NEVER;

import dev.cairn.base.config.ConfigChecks;
import dev.cairn.base.config.Default;
import dev.cairn.base.config.Online;

/// The `[tracing]` section: export of request traces.
///
/// @param otlpEndpoint URL of an OpenTelemetry collector, such as `http://host:4318`. Empty
///   disables tracing.
/// @param sampleRatio Share of requests to trace, 0 to 1. Slow requests and those that the client
///   traces are always traced.
public record TracingSettings(
    @Default("") @Online(NEVER) String otlpEndpoint,
    @Default("0.001") @Online(AT_ONCE) double sampleRatio) {
  public TracingSettings {
    ConfigChecks.requireRatio("sample-ratio", sampleRatio);
    if (otlpEndpoint.matches("[^/]*//[^/]*@.*")) {
      throw new IllegalArgumentException(
          "otlp-endpoint cannot have a user or a password: /config would show it, and the exporter"
              + " does not send it");
    }
    if (!otlpEndpoint.isEmpty() && !otlpEndpoint.matches("https?://.+")) {
      throw new IllegalArgumentException(
          "otlp-endpoint must be a URL such as http://host:4318, not \"" + otlpEndpoint + '"');
    }
  }
}
