package dev.cairn.tools.io;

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
import org.jspecify.annotations.Nullable;

/// An HTTP/1.1 client for requests with optional JSON bodies.
///
/// @param timeout per request
public record JsonHttpClient(Duration timeout, Tls tls) {
  /// The URI of `path` at `address`, with the scheme that the TLS setting implies.
  public URI uri(HostPort address, String path) {
    return URI.create(tls.scheme() + "://" + address + path);
  }

  /// Sends a request and returns the response, whatever its status.
  public HttpResponse<String> send(String method, URI uri, @Nullable String json)
      throws IOException, InterruptedException {
    var builder =
        HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(timeout);
    if (tls.isOn()) {
      builder.sslContext(tls.forHttp());
    }
    try (var http = builder.build()) {
      var publisher = json == null ? BodyPublishers.noBody() : BodyPublishers.ofString(json);
      var request = HttpRequest.newBuilder(uri).timeout(timeout).method(method, publisher);
      if (json != null) {
        request.header("Content-Type", "application/json");
      }
      return http.send(request.build(), BodyHandlers.ofString());
    }
  }
}
