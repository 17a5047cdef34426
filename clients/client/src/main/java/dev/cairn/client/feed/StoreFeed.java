package dev.cairn.client.feed;

import com.google.protobuf.ByteString;
import dev.cairn.client.routing.KeyCodec;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import kvproto.cdcpb.ChangeDataRequest;
import kvproto.cdcpb.Header;

/// A reader's stream to one store, with its subscriptions.
final class StoreFeed {
  /// The build metadata asks Cairn to report the changes that have no events. TiKV ignores it.
  private static final String VERSION = "8.5.0+cairn";

  /// The same, for checkpoints that are known to be of this cluster and keyspace.
  private static final String OWN_VERSION = "8.5.0-own+cairn";

  private final FeedTransport.Stream stream;
  private final String version;
  private final Map<Id, Span> spans = new LinkedHashMap<>();

  /// Each subscription to a Region takes its next request id. Most Regions then share one, and so
  /// their resolved ts messages.
  private final Map<Long, Long> lastRequests = new HashMap<>();

  private long heardNanos;

  record Id(long request, long region) {}

  StoreFeed(FeedTransport.Stream stream, boolean isOwnCheckpoint, long nowNanos) {
    this.stream = stream;
    this.version = isOwnCheckpoint ? OWN_VERSION : VERSION;
    this.heardNanos = nowNanos;
  }

  FeedTransport.Stream stream() {
    return stream;
  }

  Map<Id, Span> spans() {
    return spans;
  }

  long heardNanos() {
    return heardNanos;
  }

  void onHeard(long nowNanos) {
    heardNanos = nowNanos;
  }

  void subscribe(Span span, KeyCodec codec) {
    var region = span.target().location().region();
    var keys = span.origin();
    var id = new Id(lastRequests.merge(region.getId(), 1L, Long::sum), region.getId());
    var request =
        request(id, codec)
            .setRegionEpoch(region.getRegionEpoch())
            .setCheckpointTs(keys.position())
            .setCairnFromNow(keys.start().isFromNow())
            .setStartKey(bound(keys.low(), codec))
            .setEndKey(bound(keys.high(), codec));
    span.describe(request);
    spans.put(id, span);
    stream.send(request.build());
  }

  /// Later messages for it are ignored.
  void unsubscribe(Id id, KeyCodec codec) {
    spans.remove(id);
    stream.send(
        request(id, codec)
            .setDeregister(ChangeDataRequest.Deregister.getDefaultInstance())
            .build());
  }

  private ChangeDataRequest.Builder request(Id id, KeyCodec codec) {
    return ChangeDataRequest.newBuilder()
        .setHeader(Header.newBuilder().setClusterId(codec.clusterId()).setTicdcVersion(version))
        .setRequestId(id.request)
        .setRegionId(id.region);
  }

  private static ByteString bound(ByteString key, KeyCodec codec) {
    return key.isEmpty() ? key : ByteString.copyFrom(codec.toStored(key).bytes());
  }
}
