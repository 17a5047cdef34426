/// The readiness checks of a store, listed in [dev.cairn.server.ready.StoreChecks].
/// [dev.cairn.net.ready] runs them and reports the results.
@NullMarked
package dev.cairn.server.ready;

import org.jspecify.annotations.NullMarked;
