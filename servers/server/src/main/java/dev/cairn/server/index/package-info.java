/// Keeps a store's in-memory indexes of its write records across restarts. Start with
/// [dev.cairn.server.index.WriteIndexes].
@NullMarked
package dev.cairn.server.index;

import org.jspecify.annotations.NullMarked;
