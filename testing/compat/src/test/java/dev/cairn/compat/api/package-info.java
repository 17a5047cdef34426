/// Compares the public Java API with that of each release. See docs/internals/compatibility.md.
@NullMarked
package dev.cairn.compat.api;

import org.jspecify.annotations.NullMarked;
