/// Benchmarks of how a store's costs grow with its data.
@NullMarked
package dev.cairn.benchmarks.size;

import org.jspecify.annotations.NullMarked;
