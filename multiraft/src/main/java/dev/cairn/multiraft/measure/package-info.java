/// Latency metrics for the Raft write path.
@NullMarked
package dev.cairn.multiraft.measure;

import org.jspecify.annotations.NullMarked;
