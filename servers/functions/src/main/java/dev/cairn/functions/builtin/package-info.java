/// The functions that every store has.
@NullMarked
package dev.cairn.functions.builtin;

import org.jspecify.annotations.NullMarked;
