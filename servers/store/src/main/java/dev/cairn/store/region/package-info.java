/// Defines a store's on-disk Region metadata: keys ([dev.cairn.store.region.LocalKeys],
/// [dev.cairn.store.region.DataKeys]), encodings, and the peer states that a restart can find.
@NullMarked
package dev.cairn.store.region;

import org.jspecify.annotations.NullMarked;
