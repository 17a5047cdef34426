/// Reads the files that a release's commands keep outside a cluster. See
/// docs/internals/compatibility.md.
@NullMarked
package dev.cairn.compat.files;

import org.jspecify.annotations.NullMarked;
