/// MySQL's DECIMAL.
@NullMarked
package dev.cairn.coprocessor.decimal;

import org.jspecify.annotations.NullMarked;
