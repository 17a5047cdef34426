package dev.cairn.net.recovery;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.net.channel.HostPort;
import dev.cairn.net.tls.Tls;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/// Calls the routes of [RecoveryApi] on the first PD member that can answer. Thread-safe.
///
/// @param timeout for each request to a member
/// @param closing aborts the requests when it completes
public record RecoveryClient(
    List<String> endpoints, Tls tls, Duration timeout, CompletableFuture<Void> closing) {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);

  public RecoveryClient {
    endpoints = List.copyOf(endpoints);
  }

  /// Sends a request. Throws [CairnException]: PD_UNREACHABLE if trying again may help, and
  /// REQUEST_FAILED if PD refused.
  public <T> T send(String method, String path, @Nullable Object body, Class<T> replyType) {
    var failures = new StringJoiner("; ");
    for (var endpoint : endpoints) {
      var address = HostPort.parse(endpoint, "a PD endpoint");
      try {
        var response = send(method, URI.create(tls.scheme() + "://" + address + path), body);
        if (response.statusCode() < 500) {
          return parse(address, response, replyType);
        }
        failures.add(address + ": " + errorText(response));
      } catch (IOException e) {
        failures.add(address + ": " + (e.getMessage() == null ? "no connection" : e.getMessage()));
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new CairnException(ErrorCode.REQUEST_FAILED, "interrupted while waiting for PD", e);
      }
    }
    throw new CairnException(ErrorCode.PD_UNREACHABLE, "PD is unreachable: " + failures);
  }

  private HttpResponse<String> send(String method, URI uri, @Nullable Object body)
      throws IOException, InterruptedException {
    var builder =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(CONNECT_TIMEOUT);
    if (tls.isOn()) {
      builder.sslContext(tls.forHttp());
    }
    var content =
        body == null ? BodyPublishers.noBody() : BodyPublishers.ofString(RecoveryApi.encode(body));
    var request =
        HttpRequest.newBuilder(uri)
            .timeout(timeout)
            .header("Content-Type", "application/json")
            .method(method, content);
    var http = builder.build();
    try {
      var response = http.sendAsync(request.build(), BodyHandlers.ofString());
      CompletableFuture.anyOf(response, closing).get();
      if (!response.isDone()) {
        throw new IOException("the client is closed");
      }
      return response.get();
    } catch (ExecutionException e) {
      var cause = e.getCause();
      throw new IOException(cause == null ? null : cause.getMessage(), e);
    } finally {
      http.shutdownNow();
    }
  }

  private static <T> T parse(HostPort address, HttpResponse<String> response, Class<T> type) {
    var unsupported = address + " is not a PD of a release that supports recovery";
    if (response.statusCode() == 404) {
      throw new CairnException(ErrorCode.REQUEST_FAILED, unsupported);
    }
    if (response.statusCode() != 200) {
      throw new CairnException(ErrorCode.REQUEST_FAILED, errorText(response));
    }
    try {
      return RecoveryApi.decode(response.body(), type);
    } catch (IllegalArgumentException e) {
      throw new CairnException(ErrorCode.REQUEST_FAILED, unsupported, e);
    }
  }

  private static String errorText(HttpResponse<String> response) {
    var text = response.body().strip();
    try {
      return RecoveryApi.decode(text, String.class);
    } catch (IllegalArgumentException _) {
      return text;
    }
  }
}
