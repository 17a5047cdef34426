package dev.cairn.it.dashboard;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.cairn.it.cluster.ExternalProgram;
import dev.cairn.it.cluster.Http;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.net.port.FreePorts;
import java.io.UncheckedIOException;
import java.util.Map;

/// Runs the installed `chromedriver` and sends it W3C WebDriver commands.
final class ChromeDriver implements AutoCloseable {
  private static final ObjectMapper JSON = new ObjectMapper();

  private final Http http = new Http(null, RealCluster.DEADLINE, RealCluster.DEADLINE);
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
    return send("GET", path, "");
  }

  JsonNode post(String path, Map<String, ?> body) {
    return send("POST", path, JSON.valueToTree(body).toString());
  }

  void delete(String path) {
    send("DELETE", path, "");
  }

  /// Returns the command's value. Throws [IllegalStateException] if the command failed.
  private JsonNode send(String method, String path, String body) {
    var response = http.send(method, "http://127.0.0.1:" + port + path, body);
    var value = response.json().path("value");
    if (response.status() != 200) {
      throw new IllegalStateException(path + ": " + value.path("message").asText());
    }
    return value;
  }

  @Override
  public void close() {
    http.close();
    program.close();
  }
}
