package dev.cairn.store.pd;

import java.util.List;

/// The client traffic that a store heartbeat reports.
///
/// @param totalReadBytes the bytes read since the store started
/// @param totalWrittenBytes the bytes proposed by its leaders since the store started
/// @param busiest the traffic of the busiest Regions that no heartbeat has reported yet, since the
///   previous store heartbeat. Their own heartbeats report it again, up to a minute later.
public record StoreFlow(long totalReadBytes, long totalWrittenBytes, List<RegionFlow> busiest) {
  public StoreFlow {
    busiest = List.copyOf(busiest);
  }

  /// One Region's traffic on this store.
  public record RegionFlow(
      long region, long reads, long readBytes, long writes, long writtenBytes) {}
}
