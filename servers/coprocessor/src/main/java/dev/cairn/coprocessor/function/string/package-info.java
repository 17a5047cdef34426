/// The functions on strings. A signature whose name ends in `UTF8` counts characters and turns each
/// invalid byte into U+FFFD, as TiDB does; its counterpart for binary strings counts bytes.
@NullMarked
package dev.cairn.coprocessor.function.string;

import org.jspecify.annotations.NullMarked;
