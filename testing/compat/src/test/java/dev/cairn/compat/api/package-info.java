/// Checks that the documented names of the previous release still exist. See
/// docs/internals/compatibility.md.
@NullMarked
package dev.cairn.compat.api;

import org.jspecify.annotations.NullMarked;
