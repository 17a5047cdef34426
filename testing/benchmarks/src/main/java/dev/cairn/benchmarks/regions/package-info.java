/// The cost of idle Regions, splits and merges.
@NullMarked
package dev.cairn.benchmarks.regions;

import org.jspecify.annotations.NullMarked;
