/// The messages in a peer's mailbox, with one sealed type per operation, and the results that the
/// apply worker sends back to the poller. Features follow the peers through
/// [dev.cairn.store.message.ApplyObserver] and [dev.cairn.store.message.RegionObserver].
@NullMarked
package dev.cairn.store.message;

import org.jspecify.annotations.NullMarked;
