package dev.cairn.server.pd;

import java.util.List;

/// The client requests that a store has answered since it started, by latency bucket; see
/// [dev.cairn.rpc.placement.RequestTotals].
public record RequestCounts(List<Long> reads, List<Long> writes) {}
