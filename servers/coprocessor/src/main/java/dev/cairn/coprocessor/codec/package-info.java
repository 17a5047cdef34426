/// TiDB's encodings: datums, record and index keys, rows, index values and results. A decoder
/// checks every length against its input and reports bad data as a `RequestException`.
@NullMarked
package dev.cairn.coprocessor.codec;

import org.jspecify.annotations.NullMarked;
