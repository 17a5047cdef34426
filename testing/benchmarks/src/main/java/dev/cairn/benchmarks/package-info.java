/// The benchmarks behind `docs/reference/performance.md`. Start at [dev.cairn.benchmarks.Main].
@NullMarked
package dev.cairn.benchmarks;

import org.jspecify.annotations.NullMarked;
