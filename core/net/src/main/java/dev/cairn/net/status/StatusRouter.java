package dev.cairn.net.status;

import dev.cairn.rpc.tls.Tls;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Dispatches requests to routes. An unknown path gets 404 with the list of paths, and an
/// unsupported method gets 405.
///
/// A POST must have a JSON content type, which a web page cannot send cross-origin. Thread-safe.
final class StatusRouter {
  private static final Logger log = LoggerFactory.getLogger(StatusRouter.class);

  private final SortedMap<String, StatusRoute> routes = new TreeMap<>();
  private final Tls tls;
  private final @Nullable StatusGuard guard;

  /// The paths of `routes` must be unique.
  StatusRouter(List<StatusRoute> routes, Tls tls, @Nullable StatusGuard guard) {
    this.guard = guard;
    this.tls = tls;
    for (StatusRoute route : routes) {
      if (this.routes.put(route.path(), route) != null) {
        throw new IllegalArgumentException("two routes for " + route.path());
      }
    }
  }

  /// A parsed HTTP request.
  ///
  /// @param method in upper case
  /// @param path decoded; null if the request line has none, as in `GET mailto:x`
  /// @param query raw, without `?`; empty if there is none
  /// @param contentType null if absent
  /// @param isFromTidb whether it has the headers of TiDB's `SET CONFIG`
  /// @param visitor identifies the caller lazily, as few routes need it
  record Request(
      String method,
      @Nullable String path,
      String query,
      @Nullable String contentType,
      String body,
      boolean isFromTidb,
      Supplier<HttpCaller> visitor) {
    boolean isRead() {
      return method.equals("GET") || method.equals("HEAD");
    }
  }

  private @Nullable StatusRoute route(Request request) {
    return request.path == null ? null : routes.get(request.path);
  }

  /// Whether [#handle] will not block for this request.
  boolean isNonBlocking(Request request) {
    var route = route(request);
    return route == null || (route.isKnown() && request.isRead());
  }

  StatusReply handle(Request request) {
    return guard == null ? dispatch(request) : guard.handle(request, () -> dispatch(request));
  }

  private StatusReply dispatch(Request request) {
    var route = route(request);
    if (route == null) {
      return StatusReply.text(404, "no such path; available paths: " + routes.keySet() + "\n");
    }
    if (request.isRead()) {
      return route.isGuarded() && !request.visitor.get().isTrusted(tls)
          ? HttpCaller.refusal(route.path())
          : handle(route.path(), route.reading(), request.query);
    }
    var postHandler = route.changing();
    if (postHandler == null || !request.method.equals("POST")) {
      return StatusReply.text(
          405, request.method + " is not allowed; use " + route.methods() + "\n");
    }
    if (!request.visitor.get().isTrusted(tls)) {
      return HttpCaller.refusal("POST " + route.path());
    }
    if (request.contentType == null || !request.contentType.startsWith("application/json")) {
      return StatusReply.text(415, "send JSON, with Content-Type: application/json\n");
    }
    return handle(
        route.path(), request.isFromTidb ? postHandler::answerTidb : postHandler, request.body);
  }

  /// The methods that the requested path supports.
  String methods(Request request) {
    var route = route(request);
    return route == null ? "" : route.methods();
  }

  private static StatusReply handle(String path, StatusRoute.Handler handler, String request) {
    try {
      return handler.answer(request);
    } catch (RuntimeException e) {
      log.atError()
          .addKeyValue("path", path)
          .setCause(e)
          .log("status request failed with 500; the process keeps running; report this as a bug");
      return StatusReply.text(500, "failed, see the log: " + e + "\n");
    }
  }
}
