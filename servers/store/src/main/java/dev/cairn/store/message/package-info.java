/// The messages in a peer's mailbox, with one sealed type per operation, and the results that the
/// apply worker sends back to the poller.
@NullMarked
package dev.cairn.store.message;

import org.jspecify.annotations.NullMarked;
