package dev.cairn.benchmarks.harness;

import com.fasterxml.jackson.databind.JsonNode;
import dev.cairn.net.http.JsonHttpClient;
import dev.cairn.net.port.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/// A server's port on loopback.
public record Endpoint(int port) {
  private static final JsonHttpClient HTTP = JsonHttpClient.local(Duration.ofSeconds(30));

  public static Endpoint free() {
    return new Endpoint(FreePorts.next());
  }

  public static List<Endpoint> free(int count) {
    return Stream.generate(Endpoint::free).limit(count).toList();
  }

  /// The addresses, separated by commas.
  public static String join(List<Endpoint> endpoints) {
    return String.join(",", endpoints.stream().map(Endpoint::toString).toList());
  }

  /// Returns the body of a GET, and throws unless its status is 200.
  public String get(String path) throws IOException {
    var uri = URI.create("http://" + this + path);
    var response = HTTP.send("GET", uri, null);
    if (response.statusCode() != 200) {
      throw new IOException(uri + " returned " + response.statusCode() + ": " + response.body());
    }
    return response.body();
  }

  /// Sends a POST, and returns whether its status is 200.
  public boolean accepts(String path, JsonNode body) throws IOException {
    return HTTP.send("POST", URI.create("http://" + this + path), body.toString()).statusCode()
        == 200;
  }

  /// Whether a GET returns the status 200.
  public boolean answers(String path) {
    try {
      get(path);
      return true;
    } catch (IOException _) {
      return false;
    }
  }

  /// The highest value among the series of a metric in a response of `/metrics`.
  public static double metric(String metrics, String name) throws IOException {
    return metrics
        .lines()
        .filter(line -> line.startsWith(name + " ") || line.startsWith(name + "{"))
        .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
        .max()
        .orElseThrow(() -> new IOException("the server has no metric " + name));
  }

  @Override
  public String toString() {
    return "127.0.0.1:" + port;
  }
}
