package dev.cairn.client.internal.transport;

import dev.cairn.base.env.Clock;
import dev.cairn.client.routing.ClientMetrics;
import dev.cairn.rpc.channel.ChannelPool;
import dev.cairn.rpc.channel.EventLoops;
import java.time.Duration;

/// What the connections of a transport share.
///
/// @param channels supplies the channel settings
/// @param failureTimeoutMin a shorter timeout does not count against a circuit breaker

public record TransportContext(
    EventLoops eventLoops,
    ChannelPool channels,
    Clock clock,
    Duration failureTimeoutMin,
    ClientMetrics metrics) {}
