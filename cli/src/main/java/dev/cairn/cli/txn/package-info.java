/// `cairn txn`: transactions from a terminal, and how the client of transactions reaches a real
/// cluster ([dev.cairn.client.internal.RemoteTxnCluster]).
@NullMarked
package dev.cairn.cli.txn;

import org.jspecify.annotations.NullMarked;
