/// Persists Raft entries and hard state, with one append and one fdatasync for all groups in a
/// batch.
@NullMarked
package dev.cairn.multiraft.persist;

import org.jspecify.annotations.NullMarked;
