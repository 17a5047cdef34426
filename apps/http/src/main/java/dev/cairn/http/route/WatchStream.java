package dev.cairn.http.route;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.cairn.base.format.TikvErrorTexts;
import dev.cairn.client.CairnClient;
import dev.cairn.client.ChangeSet;
import dev.cairn.client.Watch;
import dev.cairn.http.wire.ApiError;
import dev.cairn.http.wire.ApiException;
import dev.cairn.http.wire.Fields;
import dev.cairn.http.wire.HttpConnection;
import dev.cairn.http.wire.Json;
import dev.cairn.http.wire.RequestMemory;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;

/// A watch as server-sent events. It reads the next changes only when the caller has taken the
/// last, so a slow caller takes no more memory than a fast one.
///
/// @param checkCaller throws once the caller's credentials are no longer valid
public record WatchStream(
    CairnClient client, HttpConnection connection, RequestMemory memory, Runnable checkCaller) {
  public static final String PATH = "/v1/watch";
  public static final List<String> PARAMETERS =
      List.of("keyspace", "prefix", "start", "end", "from", "snapshot");

  private static final long BUFFER_BYTES = 1 << 20;
  private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(1);

  /// Returns when the watch has failed.
  public void serve(Fields query, WatchRequest request) throws IOException, InterruptedException {
    boolean hasSnapshot = request.wantsSnapshot(query);
    var options = request.start(query).withBufferBytes(BUFFER_BYTES).withLargeCommitsInParts();
    try (var watch = client.watch(query.range(), hasSnapshot ? options.withSnapshot() : options)) {
      try {
        // The stores would report this only after the status has been sent.
        if (watch.checkpoint().stream().anyMatch(client.txn()::isBelowSafePoint)) {
          throw passedByGc();
        }
        var start = id(watch, watch.checkpoint());
        // A refusal that is known by now gets its HTTP status.
        var first = watch.poll(Duration.ZERO);
        connection.sendEvent("start", start, Json.object().put("snapshot", hasSnapshot));
        for (var set = first; ; set = watch.poll(PROGRESS_INTERVAL)) {
          memory.awaitEvent(set.map(WatchStream::bytes).orElse(0L));
          checkCaller.run();
          if (set.isPresent()) {
            connection.sendEvent("changes", id(watch, set.get().checkpoint()), toJson(set.get()));
            memory.close();
          } else {
            connection.sendEvent(
                "progress",
                id(watch, watch.checkpoint()),
                Json.object().put("obstacle", watch.obstacle().orElse(null)));
          }
        }
      } catch (RuntimeException e) {
        end(classify(e), request);
      }
    }
  }

  private void end(ApiException failure, WatchRequest request)
      throws IOException, InterruptedException {
    if (!connection.hasBegunEvents() && !request.needsGapEvent(failure.error())) {
      throw failure;
    }
    connection.endEvents(failure, request.idOf(failure.error()));
  }

  /// A timestamp that GC has passed is a gap for a watch, unlike for a read.
  private static ApiException classify(RuntimeException cause) {
    var failure = ApiException.of(cause);
    var message = String.valueOf(failure.getMessage());
    return failure.error() == ApiError.REJECTED && message.contains(TikvErrorTexts.BELOW_SAFE_POINT)
        ? passedByGc()
        : failure;
  }

  private static ApiException passedByGc() {
    return ApiError.WATCH_GAP.because(
        "the position of the watch is below the GC safe point; start again with a snapshot");
  }

  private static String id(Watch watch, OptionalLong checkpoint) {
    return checkpoint.isPresent() ? checkpoint.getAsLong() + "@" + watch.source() : "";
  }

  private static long bytes(ChangeSet set) {
    return set.changes().stream()
        .mapToLong(change ->
            (long) change.key().length + change.value().map(value -> value.length).orElse(0))
        .sum();
  }

  private static ObjectNode toJson(ChangeSet set) {
    var event =
        Json.object()
            .put(TxnRoutes.TIMESTAMP, Long.toString(set.timestamp()))
            .put("snapshot", set.isSnapshot())
            .put("complete", set.checkpoint().isPresent());
    var changes = event.putArray("changes");
    for (var change : set.changes()) {
      var entry = changes.addObject();
      entry.set("key", Json.bytes(change.key()));
      entry.set("value", Json.bytes(change.value().orElse(null)));
      if (!set.isSnapshot()) {
        entry.put("existed", change.oldValue().isPresent());
      }
    }
    return event;
  }
}
