/// Assembles a store process from the lower modules. Start at [dev.cairn.server.StoreServer], which
/// opens and closes the components of this package in order.
@NullMarked
package dev.cairn.server;

import org.jspecify.annotations.NullMarked;
