/// Throttles writes while compaction is behind: see [dev.cairn.store.flow.FlowControl] for this
/// store's engine, and [dev.cairn.store.flow.FollowerFlowControl] for those of its followers.
@NullMarked
package dev.cairn.store.flow;

import org.jspecify.annotations.NullMarked;
