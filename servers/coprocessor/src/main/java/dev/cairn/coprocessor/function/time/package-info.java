/// The date and time functions. Where TiDB's row-by-row and vectorized code differ, they follow the
/// vectorized code, which TiDB uses by default.
@NullMarked
package dev.cairn.coprocessor.function.time;

import org.jspecify.annotations.NullMarked;
