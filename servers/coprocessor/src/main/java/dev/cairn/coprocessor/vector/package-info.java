/// TiDB's VECTOR type: a list of 32-bit floats.
@NullMarked
package dev.cairn.coprocessor.vector;

import org.jspecify.annotations.NullMarked;
