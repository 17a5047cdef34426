package dev.cairn.server.config;

import static dev.cairn.base.config.Online.Effect.NEVER;

import dev.cairn.base.config.Default;
import dev.cairn.base.config.Online;
import java.time.Duration;
import java.util.List;

/// The `[pd]` section: the connection to PD.
///
/// @param endpoints Client addresses (`host:port`) of the PD members. At least one.
/// @param callTimeout How long a call is retried while PD is unavailable. A starting store then
///   logs why, and goes on waiting.
public record PdClientSettings(
    @Default("127.0.0.1:2379") @Online(NEVER) List<String> endpoints,
    @Default("30s") Duration callTimeout) {
  public PdClientSettings {
    endpoints = List.copyOf(endpoints);
    if (endpoints.isEmpty()) {
      throw new IllegalArgumentException("endpoints must name at least one PD");
    }
  }
}
