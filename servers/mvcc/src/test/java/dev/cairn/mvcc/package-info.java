/// Tests of the transaction rules. [dev.cairn.mvcc.SingleRegionStore] is the store fixture, and
/// [dev.cairn.mvcc.TestTxn] drives a transaction on it.
@NullMarked
package dev.cairn.mvcc;

import org.jspecify.annotations.NullMarked;
