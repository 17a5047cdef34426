/// Transactions, through the official Java client and client-go.
@NullMarked
package dev.cairn.it.txn;

import org.jspecify.annotations.NullMarked;
