/// Casts among numbers and strings.
@NullMarked
package dev.cairn.coprocessor.function.cast;

import org.jspecify.annotations.NullMarked;
