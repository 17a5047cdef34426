/// Quorum arithmetic: pure functions that compute commit indexes and vote results.
///
/// Start at [dev.cairn.raft.quorum.Joint], whose outgoing half is usually empty. This package has
/// no dependencies within the module.
@NullMarked
package dev.cairn.raft.quorum;

import org.jspecify.annotations.NullMarked;
