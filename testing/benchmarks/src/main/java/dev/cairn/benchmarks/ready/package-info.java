/// Measures the cost of `/ready`.
@NullMarked
package dev.cairn.benchmarks.ready;

import org.jspecify.annotations.NullMarked;
