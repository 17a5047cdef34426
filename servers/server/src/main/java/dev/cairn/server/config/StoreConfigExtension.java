package dev.cairn.server.config;

import dev.cairn.base.config.ConfigExtension;
import dev.cairn.base.config.Default;
import java.time.Duration;

/// Declares the keys that are added to a store, in any table. The released records of
/// [StoreServerConfig] cannot take them; [ConfigExtension] has the reason and an example. Not a
/// public API.
public record StoreConfigExtension(Raftstore raftstore) implements ConfigExtension {
  /// Keys of `[raftstore]`.
  ///
  /// @param proposalPauseMax How long writes may wait to be proposed together while the store's
  ///   threads wait for a core. 0 turns this off; at most 100ms.
  public record Raftstore(@Default("10ms") Duration proposalPauseMax) {
    public Raftstore {
      if (proposalPauseMax.compareTo(Duration.ofMillis(100)) > 0) {
        throw new IllegalArgumentException("proposal-pause-max must be at most 100ms");
      }
    }
  }
}
