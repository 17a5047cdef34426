/// The cluster's log backup task: its state, its checkpoint and its GC barrier. The stores write
/// the log and report how far it is complete.
@NullMarked
package dev.cairn.pd.service.logbackup;

import org.jspecify.annotations.NullMarked;
