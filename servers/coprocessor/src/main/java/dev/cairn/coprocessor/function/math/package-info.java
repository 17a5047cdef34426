/// Arithmetic, bit operations and mathematical functions.
@NullMarked
package dev.cairn.coprocessor.function.math;

import org.jspecify.annotations.NullMarked;
