/// What the benchmarks share about their keys.
@NullMarked
package dev.cairn.tools.bench.keys;

import org.jspecify.annotations.NullMarked;
