package dev.cairn.net.http;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.rpc.channel.HostPort;
import dev.cairn.rpc.tls.Tls;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/// A blocking HTTP/1.1 client for requests with optional JSON bodies. It starts a thread on first
/// use and keeps its connections until it is closed. Thread-safe.
public final class JsonHttpClient implements AutoCloseable {
  /// Marks the response of a PD member that has not passed the request on to a leader.
  public static final String NOT_FORWARDED_HEADER = "cairn-not-forwarded";

  private static final String CLOSED = "the client is closed";

  private final Duration timeout;
  private final Tls tls;
  private final HttpClient.Builder builder;
  private final CompletableFuture<Void> closed = new CompletableFuture<>();
  private @Nullable HttpClient client;

  /// Creates a client that waits at most `timeout` for each response.
  public JsonHttpClient(Duration timeout, Tls tls) {
    this(timeout, timeout, tls);
  }

  /// The same, with a shorter limit for connecting.
  public JsonHttpClient(Duration connectTimeout, Duration timeout, Tls tls) {
    this.timeout = timeout;
    this.tls = tls;
    this.builder =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(connectTimeout)
            // The default executor would keep threads after the client has closed.
            .executor(Thread::startVirtualThread);
  }

  /// A client for servers on this machine. It uses no TLS and ignores the JVM's proxy settings.
  public static JsonHttpClient local(Duration timeout) {
    var http = new JsonHttpClient(timeout, Tls.NONE);
    http.builder.proxy(HttpClient.Builder.NO_PROXY);
    return http;
  }

  /// The URI of `path` at `address`, with the scheme that the TLS setting implies.
  public URI uri(HostPort address, String path) {
    return URI.create(tls.scheme() + "://" + address + path);
  }

  /// Whether it presents a client certificate.
  public boolean hasCertificate() {
    return tls.isOn() && !tls.credentials().chain().isEmpty();
  }

  /// The body of the response to a GET. Empty if there is no response, or its status is not 200.
  public Optional<String> get(HostPort address, String path) {
    try {
      var response = send("GET", uri(address, path), null);
      return response.statusCode() == 200 ? Optional.of(response.body()) : Optional.empty();
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  /// Sends a request and returns the response, whatever its status. Throws [CairnException] if the
  /// thread is interrupted.
  ///
  /// @throws IOException if there is no response; its message names the cause
  public HttpResponse<String> send(String method, URI uri, @Nullable String json)
      throws IOException {
    return send(method, uri, json, BodyHandlers.ofString());
  }

  /// The same, where `handler` reads the body.
  public HttpResponse<String> send(
      String method, URI uri, @Nullable String json, BodyHandler<String> handler)
      throws IOException {
    var body = json == null ? BodyPublishers.noBody() : BodyPublishers.ofString(json);
    var request = HttpRequest.newBuilder(uri).timeout(timeout).method(method, body);
    if (json != null) {
      request.header("Content-Type", "application/json");
    }
    tls.refresh();
    var response = start(request.build(), handler);
    try {
      // The JDK does not promise that a shutdown ends the requests in progress.
      CompletableFuture.anyOf(response, closed).get();
      if (!response.isDone()) {
        throw new IOException(CLOSED);
      }
      return response.get();
    } catch (ExecutionException e) {
      var reason = Optional.ofNullable(e.getCause()).map(Throwable::getMessage);
      throw new IOException(reason.orElse("no connection"), e);
    } catch (InterruptedException e) {
      response.cancel(true);
      Thread.currentThread().interrupt();
      throw new CairnException(ErrorCode.REQUEST_FAILED, "interrupted while waiting for " + uri, e);
    }
  }

  private synchronized CompletableFuture<HttpResponse<String>> start(
      HttpRequest request, BodyHandler<String> handler) throws IOException {
    if (closed.isDone()) {
      throw new IOException(CLOSED);
    }
    if (client != null && tls.isOn() && !client.sslContext().equals(tls.forHttp())) {
      // Its connections were made with other certificates. Its requests in progress complete.
      client.shutdown();
      client = null;
    }
    if (client == null) {
      client = (tls.isOn() ? builder.sslContext(tls.forHttp()) : builder).build();
    }
    return client.sendAsync(request, handler);
  }

  /// Fails the requests in progress and all later ones. Does not wait.
  @Override
  public synchronized void close() {
    closed.complete(null);
    if (client != null) {
      client.shutdownNow();
    }
  }
}
