/// Binds TOML files and flags to configuration records, and renders those records.
///
/// Nested records are TOML tables, and component names in kebab-case are the keys. A component
/// declares its default with [dev.cairn.base.config.Default], and the effect of an online change
/// with [dev.cairn.base.config.Online]. Components read their table from
/// [dev.cairn.base.config.Settings]. Start with [dev.cairn.base.config.ConfigBinder]. An unknown
/// key fails startup. This package reads no files; the caller passes the text.
@NullMarked
package dev.cairn.base.config;

import org.jspecify.annotations.NullMarked;
