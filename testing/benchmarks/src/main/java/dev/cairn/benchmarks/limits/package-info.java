/// Programs that do only a part of a cluster's work, and so show the most that it could reach.
@NullMarked
package dev.cairn.benchmarks.limits;

import org.jspecify.annotations.NullMarked;
