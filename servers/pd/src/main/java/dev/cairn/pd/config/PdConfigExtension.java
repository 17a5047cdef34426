package dev.cairn.pd.config;

import dev.cairn.base.config.ConfigExtension;

/// Declares the keys that are added to PD and set for each member. The released records of
/// `PdSettings` cannot take them; [ConfigExtension] has the reason and an example. Not a public
/// API.
public record PdConfigExtension() implements ConfigExtension {}
