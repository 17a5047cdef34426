package dev.cairn.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.io.Resources;
import dev.cairn.http.route.Call;
import dev.cairn.http.route.Route;
import dev.cairn.http.route.WatchRequest;
import dev.cairn.http.route.WatchStream;
import dev.cairn.http.wire.ApiError;
import dev.cairn.http.wire.ApiException;
import dev.cairn.http.wire.CallerShares;
import dev.cairn.http.wire.Fields;
import dev.cairn.http.wire.HttpConnection;
import dev.cairn.http.wire.Json;
import dev.cairn.http.wire.RequestMemory;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/// Serves the requests of each connection in turn. Thread-safe.
final class RequestDispatcher {
  private static final int MEMORY_BYTES = 6 * RequestMemory.BYTES_MAX;
  private static final int WATCHES_MAX = 384;
  private static final int OK = 200;
  private static final String READY = "/ready";
  private static final String OPENAPI = "/openapi.json";

  private final Map<String, Route> routes = Route.all();
  private final CallerShares memory =
      new CallerShares("bytes of requests and responses", MEMORY_BYTES);
  private final CallerShares watches = new CallerShares("watches", WATCHES_MAX);
  private final Authenticator authenticator;
  private final CallerClients clients;
  private final String defaultKeyspace;
  private final Runnable checkReady;
  private final HttpMetrics metrics;
  private final RunningRequests running = new RunningRequests();

  RequestDispatcher(
      Authenticator authenticator,
      CallerClients clients,
      String defaultKeyspace,
      Runnable checkReady,
      HttpMetrics metrics) {
    this.metrics = metrics;
    this.authenticator = authenticator;
    this.clients = clients;
    this.defaultKeyspace = defaultKeyspace;
    this.checkReady = checkReady;
  }

  /// Blocks until the connection has ended. `onUse` runs whenever it shows that it is not idle.
  void serve(HttpConnection connection, Runnable onUse) {
    try (connection) {
      while (connection.keepsAlive()) {
        try {
          dispatch(connection, connection.readHead(), onUse);
        } catch (RuntimeException e) {
          respondWithError(connection, e);
        }
      }
    } catch (IOException | ApiException _) {
      // No further response can be sent.
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /// Refuses new requests, and waits for those that are running, other than watches.
  void stop(Duration timeout) {
    running.stop(timeout);
  }

  private void respondWithError(HttpConnection connection, RuntimeException cause)
      throws IOException, InterruptedException {
    var failure = ApiException.of(cause);
    metrics.count(failure.error());
    respond(connection, failure.error().status(), failure.toJson());
  }

  private void respond(HttpConnection connection, int status, JsonNode body)
      throws IOException, InterruptedException {
    if (running.isStopping()) {
      connection.closeAfterResponse();
    }
    connection.respond(status, Json.line(body));
  }

  private void dispatch(HttpConnection connection, HttpRequest request, Runnable onUse)
      throws IOException, InterruptedException {
    onUse.run();
    authenticator.refuseWebPages(request.headers());
    // In this character set, each escape is one byte.
    var target =
        QueryStringDecoder.builder()
            .charset(ISO_8859_1)
            .semicolonIsNormalChar(true)
            .build(request.uri());
    var path = target.path();
    checkMethod(request, path);
    if (path.equals(READY) || path.equals(OPENAPI)) {
      try (var reserved = RequestMemory.anonymous(memory)) {
        connection.readBody(request, reserved);
      }
      connection.respond(
          OK,
          path.equals(READY)
              ? readiness()
              : Resources.toByteArray(
                  Resources.getResource(RequestDispatcher.class, "openapi.json")));
      return;
    }
    try {
      var caller = authenticator.caller(request.headers(), connection.session());
      try (var reserved = new RequestMemory(memory, caller)) {
        serveCaller(connection, request, target, caller, reserved, onUse);
      }
    } catch (RuntimeException e) {
      if (!path.equals(WatchStream.PATH)) {
        throw e;
      }
      refuseWatch(connection, WatchRequest.of(request.headers()), ApiException.of(e));
    }
  }

  private void refuseWatch(HttpConnection connection, WatchRequest request, ApiException failure)
      throws IOException, InterruptedException {
    if (request.needsEventToRetry(failure.error())) {
      metrics.count(failure.error());
      // By the HTML standard, a stream whose first event has no id clears the caller's last one.
      connection.endEvents(failure, request.lastEventId());
    } else {
      respondWithError(connection, failure);
    }
  }

  private void serveCaller(
      HttpConnection connection,
      HttpRequest request,
      QueryStringDecoder target,
      String caller,
      RequestMemory reserved,
      Runnable onUse)
      throws IOException, InterruptedException {
    byte[] body = connection.readBody(request, reserved);
    var path = target.path();
    var route = routes.get(path);
    var query = parameters(target, route == null ? WatchStream.PARAMETERS : List.of("keyspace"));
    try (var client =
        clients.acquire(caller, query.has("keyspace") ? query.text("keyspace") : defaultKeyspace)) {
      if (route == null) {
        Runnable checkCaller =
            () -> {
              onUse.run();
              var _ = authenticator.caller(request.headers(), connection.session());
            };
        watch(
            caller,
            new WatchStream(client.get(), connection, reserved, checkCaller),
            query,
            request);
      } else {
        var fields = Fields.of(Json.parse(body), route.fields());
        execute(
            connection,
            path,
            () -> route.handler().apply(new Call(caller, client.get(), fields, reserved)));
      }
    }
  }

  private void execute(HttpConnection connection, String path, Supplier<JsonNode> request)
      throws IOException, InterruptedException {
    running.begin();
    try {
      respond(connection, OK, metrics.time(path, request));
    } catch (RuntimeException e) {
      respondWithError(connection, e);
    } finally {
      running.end();
    }
  }

  private void checkMethod(HttpRequest request, String path) {
    boolean isPost = routes.containsKey(path);
    if (!isPost && !List.of(READY, OPENAPI, WatchStream.PATH).contains(path)) {
      throw ApiError.NOT_FOUND.because("no such route; " + OPENAPI + " lists them");
    }
    var method = isPost ? "POST" : "GET";
    var given = request.method().name();
    if (!given.equals(method) && !(given.equals("HEAD") && path.equals(READY))) {
      throw ApiError.METHOD_NOT_ALLOWED.because(path + " takes " + method);
    }
    if (!isPost
        && (HttpUtil.getContentLength(request, 0L) > 0
            || HttpUtil.isTransferEncodingChunked(request))) {
      throw ApiError.BAD_REQUEST.because(path + " takes no body");
    }
  }

  private byte[] readiness() {
    checkReady.run();
    return Json.line(Json.object());
  }

  private void watch(String caller, WatchStream stream, Fields query, HttpRequest request)
      throws IOException, InterruptedException {
    running.checkNotStopping();
    watches.acquire(caller, 1);
    try {
      stream.serve(query, WatchRequest.of(request.headers()));
    } finally {
      watches.release(caller, 1);
    }
  }

  private static Fields parameters(QueryStringDecoder target, List<String> known) {
    var query = Json.object();
    target
        .parameters()
        .forEach((name, values) -> {
          if (values.size() > 1) {
            throw ApiError.BAD_REQUEST.because("the parameter " + name + " occurs twice");
          }
          query.set(name, Json.bytes(values.getFirst().getBytes(ISO_8859_1)));
        });
    return Fields.of(query, known);
  }
}
