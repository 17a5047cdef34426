package dev.cairn.pd.service.etcd;

import java.util.ArrayList;
import java.util.List;
import kvproto.etcdserverpb.WatchRequest;
import kvproto.etcdserverpb.WatchResponse;
import kvproto.mvccpb.Event;
import kvproto.mvccpb.Event.EventType;
import org.jspecify.annotations.Nullable;

/// A watch client that records responses and can stop reading.
final class RecordingWatchClient implements WatchSink {
  final List<WatchResponse> responses = new ArrayList<>();
  private final EtcdFixture story;
  private final WatchStream stream;
  private boolean busy;
  private @Nullable EtcdError ended;

  RecordingWatchClient(EtcdFixture story) {
    this.story = story;
    this.stream = story.store().watch(this);
  }

  void request(WatchRequest.Builder request) {
    stream.request(request.build(), () -> {});
    story.loop().runReady();
  }

  void disconnect() {
    stream.close();
    story.loop().runReady();
  }

  void stopReading() {
    busy = true;
  }

  void resumeReading() {
    busy = false;
    stream.resume();
    story.loop().runReady();
  }

  /// The error that ended the stream, or null.
  @Nullable EtcdError ended() {
    return ended;
  }

  /// The received events, one line per response: `7: +a=1 -b`.
  List<String> eventsByResponse() {
    return responses.stream()
        .filter(response -> response.getEventsCount() > 0)
        .map(response -> response.getEventsList().stream().map(RecordingWatchClient::text).toList())
        .map(events -> String.join(" ", events))
        .toList();
  }

  /// The events of all responses in one list.
  List<String> events() {
    return responses.stream()
        .flatMap(response -> response.getEventsList().stream())
        .map(RecordingWatchClient::text)
        .toList();
  }

  private static String text(Event event) {
    var pair = event.getKv();
    var before = event.hasPrevKv() ? " was " + event.getPrevKv().getValue().toStringUtf8() : "";
    return pair.getModRevision()
        + (event.getType() == EventType.DELETE
            ? "-" + pair.getKey().toStringUtf8()
            : "+" + EtcdFixture.text(pair))
        + before;
  }

  @Override
  public boolean isReady() {
    return !busy;
  }

  @Override
  public void send(WatchResponse response) {
    responses.add(response);
  }

  @Override
  public void end(EtcdError error) {
    ended = error;
  }
}
