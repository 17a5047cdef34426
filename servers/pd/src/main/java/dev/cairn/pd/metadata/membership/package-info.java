/// PD's members and the leader's management of them: join, promotion, removal and leader transfer.
/// [dev.cairn.pd.metadata.raft] replicates the changes.
@NullMarked
package dev.cairn.pd.metadata.membership;

import org.jspecify.annotations.NullMarked;
