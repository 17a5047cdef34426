/// Connections to other processes: event loops, channels by address, backoff and deadlines.
///
/// Start with [dev.cairn.net.channel.ChannelPool]. [dev.cairn.net.tls.Tls] secures it.
@NullMarked
package dev.cairn.net.channel;

import org.jspecify.annotations.NullMarked;
