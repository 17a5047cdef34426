package dev.cairn.pd.config;

import dev.cairn.base.config.ConfigExtension;

/// Declares the keys that are added to `[schedule]`, which can be changed online. The released
/// [ScheduleConfig] cannot take them; [ConfigExtension] has the reason and an example. Not a public
/// API.
public record ScheduleConfigExtension() implements ConfigExtension {}
