/// Latency metrics for the Raft write path.
@NullMarked
package dev.cairn.multiraft.metrics;

import org.jspecify.annotations.NullMarked;
