/// A store's configuration, with one record per TOML table. Keys match tikv-server's where it has
/// them.
@NullMarked
package dev.cairn.server.config;

import org.jspecify.annotations.NullMarked;
