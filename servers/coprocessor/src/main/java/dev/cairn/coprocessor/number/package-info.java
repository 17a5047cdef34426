/// Conversions between numbers and text, and between kinds of numbers, with TiDB's rounding,
/// warnings and errors.
@NullMarked
package dev.cairn.coprocessor.number;

import org.jspecify.annotations.NullMarked;
