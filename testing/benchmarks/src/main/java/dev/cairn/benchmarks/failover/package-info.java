/// The pauses that applications see when a server restarts or fails.
@NullMarked
package dev.cairn.benchmarks.failover;

import org.jspecify.annotations.NullMarked;
