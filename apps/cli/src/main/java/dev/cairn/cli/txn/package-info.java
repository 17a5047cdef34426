/// The `cairn txn` commands, and a deprecated forwarder to
/// [dev.cairn.client.internal.RemoteTxnCluster].
@NullMarked
package dev.cairn.cli.txn;

import org.jspecify.annotations.NullMarked;
