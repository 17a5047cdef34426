/// A store's use of PD. [dev.cairn.server.pd.StorePdClient] sends heartbeats and receives commands;
/// [dev.cairn.server.pd.PdAddressBook] resolves the addresses of other stores.
@NullMarked
package dev.cairn.server.pd;

import org.jspecify.annotations.NullMarked;
