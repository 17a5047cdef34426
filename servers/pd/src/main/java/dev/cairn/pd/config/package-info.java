/// Cluster configuration that can be changed online, with upstream PD's names and defaults.
/// [dev.cairn.pd.config.OnlineConfig] persists changes to groups such as
/// [dev.cairn.pd.config.ScheduleConfig].
@NullMarked
package dev.cairn.pd.config;

import org.jspecify.annotations.NullMarked;
