/// Compares the public Java API with that of the released version. See docs/operate/upgrades.md.
@NullMarked
package dev.cairn.compat.api;

import org.jspecify.annotations.NullMarked;
