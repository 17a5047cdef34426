/// Semi-synchronous replication: a leader commits an entry only when replicas in two zones have it,
/// and falls back to a plain majority after a timeout. See docs/operate/replication.md.
@NullMarked
package dev.cairn.store.replication;

import org.jspecify.annotations.NullMarked;
