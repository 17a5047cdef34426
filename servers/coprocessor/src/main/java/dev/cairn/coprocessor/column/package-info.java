/// Batches of rows, stored column by column.
@NullMarked
package dev.cairn.coprocessor.column;

import org.jspecify.annotations.NullMarked;
