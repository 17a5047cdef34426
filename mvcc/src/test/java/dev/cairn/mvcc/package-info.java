/// Tests of the transaction rules. [dev.cairn.mvcc.OneRegion] is the store fixture, and
/// [dev.cairn.mvcc.Txn] drives a transaction on it.
@NullMarked
package dev.cairn.mvcc;

import org.jspecify.annotations.NullMarked;
