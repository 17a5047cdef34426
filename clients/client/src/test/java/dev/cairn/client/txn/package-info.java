/// Tests of the transaction client against a scripted cluster.
@NullMarked
package dev.cairn.client.txn;

import org.jspecify.annotations.NullMarked;
