/// Sagas and TCC transactions whose coordinator processes are killed.
@NullMarked
package dev.cairn.it.saga;

import org.jspecify.annotations.NullMarked;
