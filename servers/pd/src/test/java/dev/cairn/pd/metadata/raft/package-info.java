/// Tests of PD's metadata replication.
@NullMarked
package dev.cairn.pd.raft;

import org.jspecify.annotations.NullMarked;
