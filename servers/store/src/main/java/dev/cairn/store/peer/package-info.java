/// The state of a peer that all operations share. [dev.cairn.store.peer.LocalPeer] belongs to the
/// poller, [dev.cairn.store.peer.RegionApplier] to the apply worker, and
/// [dev.cairn.store.peer.ReadDelegate] is the read delegate that request threads see.
@NullMarked
package dev.cairn.store.peer;

import org.jspecify.annotations.NullMarked;
