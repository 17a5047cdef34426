/// Measures TiDB on Cairn.
@NullMarked
package dev.cairn.benchmarks.sql;

import org.jspecify.annotations.NullMarked;
