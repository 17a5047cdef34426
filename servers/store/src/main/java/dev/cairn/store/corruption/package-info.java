/// The Regions that are affected by corrupt data files (docs/internals/corrupt-files.md).
@NullMarked
package dev.cairn.store.corruption;

import org.jspecify.annotations.NullMarked;
