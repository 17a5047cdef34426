/// Applies committed entries to the state machine on a few workers. Each worker batches the entries
/// of many groups into one engine write.
@NullMarked
package dev.cairn.multiraft.apply;

import org.jspecify.annotations.NullMarked;
