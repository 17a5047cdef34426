package dev.cairn.http.route;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.primitives.Longs;
import dev.cairn.client.CairnClient;
import dev.cairn.client.ChangeSet;
import dev.cairn.client.Watch;
import dev.cairn.client.WatchOptions;
import dev.cairn.http.wire.ApiError;
import dev.cairn.http.wire.ApiException;
import dev.cairn.http.wire.Fields;
import dev.cairn.http.wire.HttpConnection;
import dev.cairn.http.wire.Json;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.regex.Pattern;

/// A watch as server-sent events. It reads the next changes only when the caller has taken the
/// last, so a slow caller takes no more memory than a fast one.
///
/// @param checkCaller throws once the caller's credentials are no longer valid
public record WatchStream(CairnClient client, HttpConnection connection, Runnable checkCaller) {
  public static final String PATH = "/v1/watch";
  public static final List<String> PARAMETERS =
      List.of("keyspace", "prefix", "start", "end", "from", "snapshot");

  private static final long BUFFER_BYTES = 1 << 20;
  private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(1);
  private static final Pattern POSITION = Pattern.compile("([1-9][0-9]{0,18})(?:@(.+))?");

  /// Returns when the watch has failed. `lastEventId` is empty unless the caller resumes.
  public void serve(Fields query, String lastEventId) throws IOException, InterruptedException {
    var snapshot = query.has("snapshot") ? query.text("snapshot") : "false";
    if (!List.of("true", "false").contains(snapshot)) {
      throw query.invalid("snapshot", "must be true or false");
    }
    var options =
        !lastEventId.isEmpty()
            ? from(lastEventId)
            : query.has("from") ? from(query.text("from")) : WatchOptions.fromNow();
    boolean hasSnapshot = lastEventId.isEmpty() && snapshot.equals("true");
    options = options.withBufferBytes(BUFFER_BYTES).withLargeCommitsInParts();
    try (var watch = client.watch(query.range(), hasSnapshot ? options.withSnapshot() : options)) {
      var start = id(watch, watch.checkpoint());
      // A refusal that is known by now gets its HTTP status.
      var first = watch.poll(Duration.ZERO);
      connection.beginEvents();
      connection.sendEvent("start", start, Json.object().put("snapshot", hasSnapshot));
      try {
        for (var set = first; ; set = watch.poll(PROGRESS_INTERVAL)) {
          checkCaller.run();
          if (set.isPresent()) {
            connection.sendEvent("changes", id(watch, set.get().checkpoint()), toJson(set.get()));
          } else {
            connection.sendEvent(
                "progress",
                id(watch, watch.checkpoint()),
                Json.object().put("obstacle", watch.obstacle().orElse(null)));
          }
        }
      } catch (RuntimeException e) {
        connection.sendEvent("error", "", ApiException.of(e).toJson());
        connection.endEvents();
      }
    }
  }

  private static WatchOptions from(String position) {
    var parts = POSITION.matcher(position);
    var timestamp = parts.matches() ? Longs.tryParse(parts.group(1)) : null;
    if (timestamp == null) {
      throw ApiError.BAD_REQUEST.because(
          "from and Last-Event-ID must be the id of an event, or a timestamp");
    }
    return parts.group(2) == null
        ? WatchOptions.from(timestamp)
        : WatchOptions.from(timestamp, parts.group(2));
  }

  private static String id(Watch watch, OptionalLong checkpoint) {
    return checkpoint.isPresent() ? checkpoint.getAsLong() + "@" + watch.source() : "";
  }

  private static ObjectNode toJson(ChangeSet set) {
    var event =
        Json.object()
            .put(TxnRoutes.TIMESTAMP, Long.toString(set.timestamp()))
            .put("snapshot", set.isSnapshot())
            .put("complete", set.checkpoint().isPresent());
    var changes = event.putArray("changes");
    for (var change : set.changes()) {
      changes
          .addObject()
          .<ObjectNode>set("key", Json.bytes(change.key()))
          .set("value", Json.bytes(change.value().orElse(null)));
    }
    return event;
  }
}
