package dev.cairn.embedded;

import dev.cairn.client.feed.FeedTransport;
import dev.cairn.client.feed.GrpcFeedTransport;
import dev.cairn.client.internal.ClusterConnection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import kvproto.cdcpb.ChangeDataEvent;
import kvproto.cdcpb.ChangeDataRequest;

/// Lets a test change a watch's messages, and break its streams.
final class EditedTransport implements FeedTransport {
  private final FeedTransport grpc;
  private final List<Stream> streams = new ArrayList<>();
  Consumer<ChangeDataRequest.Builder> onRequest = _ -> {};
  Consumer<ChangeDataEvent.Builder> onMessage = _ -> {};

  private record Edited(EditedTransport owner, Stream stream) implements Stream {
    @Override
    public void send(ChangeDataRequest request) {
      var changed = request.toBuilder();
      owner.onRequest.accept(changed);
      stream.send(changed.build());
    }

    @Override
    public void cancel() {
      stream.cancel();
    }
  }

  EditedTransport(ClusterConnection connection) {
    this.grpc = new GrpcFeedTransport(connection, 0);
  }

  void breakStreams() {
    streams.forEach(Stream::cancel);
  }

  @Override
  public Stream open(long store, Duration timeout) {
    streams.add(grpc.open(store, timeout));
    return new Edited(this, streams.getLast());
  }

  @Override
  public Delivery poll(Duration timeout) {
    var next = grpc.poll(timeout);
    if (next == null) {
      return null;
    }
    var message = next.message();
    if (message != null) {
      var changed = message.toBuilder();
      onMessage.accept(changed);
      message = changed.build();
    }
    return new Delivery(new Edited(this, next.stream()), message, next.failure(), next.isDenied());
  }

  @Override
  public void close() {
    grpc.close();
  }
}
