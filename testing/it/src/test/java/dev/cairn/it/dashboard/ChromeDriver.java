package dev.cairn.it.dashboard;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.cairn.it.cluster.ExternalProgram;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.net.port.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.Map;

/// Runs the installed `chromedriver` and sends it W3C WebDriver commands.
final class ChromeDriver implements AutoCloseable {
  private static final ObjectMapper JSON = new ObjectMapper();

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final int port = FreePorts.next();
  private final ExternalProgram program = ExternalProgram.start("chromedriver", "--port=" + port);

  /// Waits until the driver accepts a session.
  ChromeDriver() {
    RealCluster.awaiting("chromedriver responds")
        .failFast("chromedriver has ended", program::hasExited)
        .ignoreException(UncheckedIOException.class)
        .until(() -> get("/status").path("ready").asBoolean());
  }

  JsonNode get(String path) {
    return send(request(path).GET());
  }

  JsonNode post(String path, Map<String, ?> body) {
    return send(request(path).POST(BodyPublishers.ofString(JSON.valueToTree(body).toString())));
  }

  void delete(String path) {
    send(request(path).DELETE());
  }

  private HttpRequest.Builder request(String path) {
    return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
        .timeout(RealCluster.DEADLINE);
  }

  /// Returns the command's value. Throws [IllegalStateException] if the command failed.
  private JsonNode send(HttpRequest.Builder request) {
    try {
      var response = http.send(request.build(), BodyHandlers.ofString());
      var value = JSON.readTree(response.body()).path("value");
      if (response.statusCode() != 200) {
        throw new IllegalStateException(response.uri() + ": " + value.path("message").asText());
      }
      return value;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while calling chromedriver", e);
    }
  }

  @Override
  public void close() {
    http.close();
    program.close();
  }
}
