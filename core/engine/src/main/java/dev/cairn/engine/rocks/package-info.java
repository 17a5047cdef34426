/// The production engine, [dev.cairn.engine.rocks.RocksEngine]. Only this package uses RocksDB's
/// Java API.
///
/// Every native object is closed by its owner here: the engine, snapshots and cursors each own
/// their options. Closing an engine with an open cursor is rejected, because RocksDB would crash
/// the process.
@NullMarked
package dev.cairn.engine.rocks;

import org.jspecify.annotations.NullMarked;
