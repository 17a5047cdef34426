/// A store's use of PD. [dev.cairn.server.placement.StorePdClient] sends heartbeats and receives
/// commands; [dev.cairn.server.placement.PdAddressBook] resolves the addresses of other stores.
@NullMarked
package dev.cairn.server.placement;

import org.jspecify.annotations.NullMarked;
