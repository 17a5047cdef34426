/// Tests of PD's metadata replication.
@NullMarked
package dev.cairn.pd.metadata.raft;

import org.jspecify.annotations.NullMarked;
