/// PD's configuration, with upstream PD's names and defaults. [dev.cairn.pd.config.PdConfig] is the
/// root record. [dev.cairn.pd.config.OnlineConfig] persists online changes to a table.
@NullMarked
package dev.cairn.pd.config;

import org.jspecify.annotations.NullMarked;
