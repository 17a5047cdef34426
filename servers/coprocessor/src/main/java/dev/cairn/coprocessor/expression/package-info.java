/// Evaluates expressions on batches. A scalar function is a
/// [dev.cairn.coprocessor.expression.ScalarFunction]; most are written for one row, as a
/// [dev.cairn.coprocessor.expression.RowFunction].
@NullMarked
package dev.cairn.coprocessor.expression;

import org.jspecify.annotations.NullMarked;
