/// Resolved ts tracking: [dev.cairn.mvcc.resolved.ResolvedTsAdvancer].
@NullMarked
package dev.cairn.mvcc.resolved;

import org.jspecify.annotations.NullMarked;
