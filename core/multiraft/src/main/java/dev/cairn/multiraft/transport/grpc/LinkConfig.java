package dev.cairn.multiraft.transport.grpc;

import dev.cairn.base.config.Settings;
import io.grpc.Channel;
import java.time.Duration;
import java.util.function.LongUnaryOperator;
import kvproto.tikvpb.TikvGrpc;

/// Settings of the links to other stores.
///
/// @param maxBandwidth bytes per second by store id, 0 for no limit; may change at any time
/// @param retryInterval the first delay before reconnecting; it doubles with each failure
/// @param maxRetryInterval the longest delay
public record LinkConfig(
    LongUnaryOperator maxBandwidth,
    Duration retryInterval,
    Duration maxRetryInterval,
    Settings settings) {
  /// No bandwidth limit.
  public static final LinkConfig DEFAULT =
      new LinkConfig(_ -> 0, Duration.ofMillis(100), Duration.ofSeconds(2), Settings.DEFAULTS);

  /// Whether messages and snapshots are sent with gzip.
  boolean isCompressed() {
    return !settings.get(LinkSettings.class).grpcCompressionType().equals("none");
  }

  TikvGrpc.TikvStub stub(Channel channel) {
    var stub = TikvGrpc.newStub(channel);
    return isCompressed() ? stub.withCompression("gzip") : stub;
  }
}
