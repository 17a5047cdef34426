package dev.cairn.http.route;

import com.google.common.base.Ascii;
import com.google.common.primitives.Longs;
import dev.cairn.client.WatchOptions;
import dev.cairn.http.wire.ApiError;
import dev.cairn.http.wire.Fields;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import java.util.regex.Pattern;

/// Where the caller of a watch wants to start, and how it handles failures.
///
/// A standard EventSource connects again with its last id whenever a stream ends. Any status other
/// than 200 stops it for good, and its program sees neither that status nor the body. So it gets a
/// temporary failure as an event. It gets a gap as an event too, with an id that every server then
/// refuses, because a server may learn of the gap itself only after it has sent the status.
///
/// @param lastEventId empty unless the caller resumes
/// @param isEventSource whether the caller has asked for an event stream by its media type
public record WatchRequest(String lastEventId, boolean isEventSource) {
  private static final String GAP_ID = "gap";
  private static final Pattern POSITION = Pattern.compile("([1-9][0-9]{0,18})(?:@(.+))?");

  public static WatchRequest of(HttpHeaders headers) {
    return new WatchRequest(
        headers.get("last-event-id", ""),
        Ascii.toLowerCase(headers.get(HttpHeaderNames.ACCEPT, "")).contains("text/event-stream"));
  }

  /// Whether a failure before the stream must be sent as an event, so that the caller tries again.
  public boolean needsEventToRetry(ApiError error) {
    return isEventSource && error.status() >= ApiError.INTERNAL.status();
  }

  /// The id of the event that ends a stream with this error; empty for none.
  String idOf(ApiError error) {
    return needsGapEvent(error) ? GAP_ID : "";
  }

  boolean needsGapEvent(ApiError error) {
    return isEventSource && error == ApiError.WATCH_GAP;
  }

  boolean wantsSnapshot(Fields query) {
    return switch (query.has("snapshot") ? Ascii.toLowerCase(query.text("snapshot")) : "false") {
      case "true" -> lastEventId.isEmpty();
      case "false" -> false;
      default -> throw query.invalid("snapshot", "must be true or false");
    };
  }

  WatchOptions start(Fields query) {
    if (!lastEventId.isEmpty()) {
      return from(lastEventId);
    }
    return query.has("from") ? from(query.text("from")) : WatchOptions.fromNow();
  }

  private static WatchOptions from(String position) {
    if (position.equals(GAP_ID)) {
      throw ApiError.WATCH_GAP.because(
          "this watch has ended with a gap; start again with a snapshot, and without its id");
    }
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
}
