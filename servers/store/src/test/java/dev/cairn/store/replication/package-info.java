/// Tests of semi-synchronous replication.
@NullMarked
package dev.cairn.store.replication;

import org.jspecify.annotations.NullMarked;
