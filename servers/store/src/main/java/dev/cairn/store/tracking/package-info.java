/// Tracks which raw keys of a range are written, on every replica and across splits and merges. See
/// docs/internals/undo.md.
@NullMarked
package dev.cairn.store.tracking;

import org.jspecify.annotations.NullMarked;
