/// Assembles a store process from the lower modules. Start at [dev.cairn.server.StoreServer], which
/// opens and closes the components of this package in order. [dev.cairn.server.StoreExtensions]
/// lists the features that plug into it.
@NullMarked
package dev.cairn.server;

import org.jspecify.annotations.NullMarked;
