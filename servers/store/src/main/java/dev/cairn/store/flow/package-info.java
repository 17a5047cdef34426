/// Throttles writes while compaction is behind: see [dev.cairn.store.flow.FlowControl].
@NullMarked
package dev.cairn.store.flow;

import org.jspecify.annotations.NullMarked;
