package dev.cairn.multiraft.transport.grpc;

import io.grpc.Channel;
import java.time.Duration;
import java.util.function.LongUnaryOperator;
import kvproto.tikvpb.TikvGrpc;

/// Settings of the links to other stores.
///
/// @param maxBandwidth bytes per second by store id, 0 for no limit; may change at any time
/// @param retryInterval the first delay before reconnecting; it doubles with each failure
/// @param maxRetryInterval the longest delay
/// @param isCompressed whether messages and snapshots are sent with gzip
public record LinkConfig(
    LongUnaryOperator maxBandwidth,
    Duration retryInterval,
    Duration maxRetryInterval,
    boolean isCompressed) {
  /// No bandwidth limit.
  public static final LinkConfig DEFAULT =
      new LinkConfig(_ -> 0, Duration.ofMillis(100), Duration.ofSeconds(2), false);

  TikvGrpc.TikvStub stub(Channel channel) {
    var stub = TikvGrpc.newStub(channel);
    return isCompressed ? stub.withCompression("gzip") : stub;
  }
}
