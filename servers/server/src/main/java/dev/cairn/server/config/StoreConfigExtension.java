package dev.cairn.server.config;

import dev.cairn.base.config.ConfigExtension;

/// Declares the keys that are added to a store, in any table. The released records of
/// [StoreServerConfig] cannot take them; [ConfigExtension] has the reason and an example. Not a
/// public API.
public record StoreConfigExtension() implements ConfigExtension {}
