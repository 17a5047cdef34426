/// Resolved ts tracking: [dev.cairn.mvcc.resolved.ResolvedWatch].
@NullMarked
package dev.cairn.mvcc.resolved;

import org.jspecify.annotations.NullMarked;
