/// Checkers, which inspect one Region and create the operator that repairs or merges it, such as
/// [dev.cairn.pd.schedule.checker.ReplicaChecker]. They do no I/O: a decision depends only on the
/// Region and the cluster state passed in.
@NullMarked
package dev.cairn.pd.schedule.checker;

import org.jspecify.annotations.NullMarked;
