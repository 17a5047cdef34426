/// Tests of PD's metadata replication.
@NullMarked
package dev.cairn.pd.replica;

import org.jspecify.annotations.NullMarked;
