/// The metrics of a store's Raft groups.
@NullMarked
package dev.cairn.multiraft.metrics;

import org.jspecify.annotations.NullMarked;
