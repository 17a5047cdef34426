/// Comparison, IN, logic and control flow, for values of every type.
@NullMarked
package dev.cairn.coprocessor.function.operator;

import org.jspecify.annotations.NullMarked;
