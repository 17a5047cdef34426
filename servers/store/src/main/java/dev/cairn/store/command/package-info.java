/// The commands in a Region's Raft log, with their encoding and their effect. Applying one is
/// deterministic: it depends only on the entry and on the Region's state at that index.
///
/// A new command gets a kind in [dev.cairn.store.command.LogEntryCodec] and a class of its own.
@NullMarked
package dev.cairn.store.command;

import org.jspecify.annotations.NullMarked;
