/// The tables of a store's configuration that the Raft store reads, with one record for each. Read
/// them from [dev.cairn.base.config.Settings] at each use, so that online changes take effect.
@NullMarked
package dev.cairn.store.config;

import org.jspecify.annotations.NullMarked;
