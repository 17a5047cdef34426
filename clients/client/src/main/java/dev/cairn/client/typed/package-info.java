/// Typed keys and values. Start with [dev.cairn.client.typed.TypedMap]. Applications store these
/// encodings, so they never change.
@NullMarked
package dev.cairn.client.typed;

import org.jspecify.annotations.NullMarked;
