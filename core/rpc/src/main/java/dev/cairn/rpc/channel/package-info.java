/// Connections to other processes: event loops, channels by address, backoff and deadlines.
///
/// Start with [dev.cairn.rpc.channel.ChannelPool]. [dev.cairn.rpc.tls.Tls] secures it.
@NullMarked
package dev.cairn.rpc.channel;

import org.jspecify.annotations.NullMarked;
