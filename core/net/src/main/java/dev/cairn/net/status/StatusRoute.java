package dev.cairn.net.status;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// One path of a status server and its handlers.
///
/// @param path the full path, starting with a slash; matched exactly
/// @param reading handles GET and HEAD, given the raw query without `?` (empty if there is none)
/// @param changing handles POST, given the JSON body, for callers that pass [HttpCaller#isTrusted];
///   null for a read-only route
/// @param isGuarded whether reads also require a trusted caller, being expensive or sensitive
/// @param isKnown whether reads are cheap and non-blocking, and so run on the I/O thread
public record StatusRoute(
    String path, Handler reading, @Nullable Handler changing, boolean isGuarded, boolean isKnown) {
  /// Rejects a path that does not start with a slash.
  public StatusRoute {
    Objects.requireNonNull(reading);
    if (!path.startsWith("/")) {
      throw new IllegalArgumentException("path '" + path + "' does not begin with a slash");
    }
  }

  /// Creates an unrestricted, read-only route.
  public StatusRoute(String path, Handler reading) {
    this(path, reading, null, false, false);
  }

  /// A copy that only trusted callers may read.
  public StatusRoute guarded() {
    return new StatusRoute(path, reading, changing, true, isKnown);
  }

  /// A copy whose reads run on the I/O thread.
  public StatusRoute known() {
    return new StatusRoute(path, reading, changing, isGuarded, true);
  }

  /// A copy with a POST handler.
  public StatusRoute with(Handler change) {
    return new StatusRoute(path, reading, change, isGuarded, isKnown);
  }

  /// The value of the `Allow` header.
  String methods() {
    return changing == null ? "GET, HEAD" : "GET, HEAD, POST";
  }

  /// Handles requests concurrently. It runs on a virtual thread and may block, except for reads of
  /// a route with [#isKnown]. An exception is logged and returned as 500.
  @FunctionalInterface
  public interface Handler {
    /// Handles a request, given its query or, for POST, its body.
    StatusReply answer(String input);

    /// Handles a POST that [dev.cairn.net.http.TidbSetConfig] recognizes.
    default StatusReply answerTidb(String body) {
      return answer(body);
    }
  }
}
