/// PD's members and the leader's management of them: join, promotion, removal and leader transfer.
/// [dev.cairn.pd.replica] replicates the changes.
@NullMarked
package dev.cairn.pd.roster;

import org.jspecify.annotations.NullMarked;
