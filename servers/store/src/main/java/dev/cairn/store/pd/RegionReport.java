package dev.cairn.store.pd;

import dev.cairn.engine.replicated.Peer;
import dev.cairn.engine.replicated.Region;
import java.util.List;

/// The content of a Region heartbeat, sent by the leader.
///
/// @param leader this store's peer
/// @param down peers that have not responded for a while
/// @param pending peers whose log lags too far behind to count on
/// @param traffic the traffic since the previous report
public record RegionReport(
    Region region,
    Peer leader,
    long term,
    List<DownPeer> down,
    List<Peer> pending,
    long approximateBytes,
    long approximateKeys,
    Traffic traffic) {
  /// An unresponsive peer and how long it has been down.
  public record DownPeer(Peer peer, long downSeconds) {}

  /// Client traffic between two reports.
  ///
  /// @param writtenBytes the size of write requests
  /// @param writes the number of write requests
  /// @param readBytes the size of read responses
  /// @param reads the number of point and range reads
  /// @param sinceMillis the time of the previous report, in Unix milliseconds
  /// @param untilMillis the time of this report
  public record Traffic(
      long writtenBytes,
      long writes,
      long readBytes,
      long reads,
      long sinceMillis,
      long untilMillis) {}

  public RegionReport {
    down = List.copyOf(down);
    pending = List.copyOf(pending);
  }
}
