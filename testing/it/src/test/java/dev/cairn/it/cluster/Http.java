package dev.cairn.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// An HTTP/1.1 client that returns every outcome as a [Response]. Thread-safe.
public final class Http implements AutoCloseable {
  private static final ObjectMapper JSON = new ObjectMapper();

  /// A wait checks its deadline only between polls, so each request needs its own.
  static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final HttpClient client;
  private final Duration timeout;

  /// The status is 0 if there was no response, and the body then says why.
  public record Response(int status, String body) {
    /// Fails unless the status is 200.
    public void assertOk() {
      assertThat(status).as("the status of: %s", body).isEqualTo(200);
    }

    /// The body, which must be JSON.
    public JsonNode json() {
      try {
        return JSON.readTree(body);
      } catch (JsonProcessingException e) {
        throw new UncheckedIOException(toString(), e);
      }
    }
  }

  /// A client that keeps its connections open.
  public Http(@Nullable SSLContext tls, Duration connectTimeout, Duration timeout) {
    var builder =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .proxy(HttpClient.Builder.NO_PROXY)
            .connectTimeout(connectTimeout);
    this.client = (tls == null ? builder : builder.sslContext(tls)).build();
    this.timeout = timeout;
  }

  /// Sends a GET on a new connection.
  public static Response get(String url) {
    return sendOnce("GET", url, "");
  }

  /// Sends a POST on a new connection.
  public static Response post(String url, String json) {
    return sendOnce("POST", url, json);
  }

  private static Response sendOnce(String method, String url, String json) {
    try (var http = new Http(null, TIMEOUT, TIMEOUT)) {
      return http.send(method, url, json);
    }
  }

  /// Sends a request, whose body may be empty.
  public Response send(String method, String url, String json) {
    var request =
        HttpRequest.newBuilder(URI.create(url))
            .method(method, HttpRequest.BodyPublishers.ofString(json))
            .header("Content-Type", "application/json")
            .timeout(timeout);
    try {
      var response = client.send(request.build(), HttpResponse.BodyHandlers.ofString());
      return new Response(response.statusCode(), response.body());
    } catch (IOException e) {
      return new Response(0, method + " " + url + ": " + e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted during " + method + " " + url, e);
    }
  }

  @Override
  public void close() {
    client.shutdownNow();
  }
}
