/// Measures the storage engine without a cluster.
@NullMarked
package dev.cairn.benchmarks.engine;

import org.jspecify.annotations.NullMarked;
