package dev.cairn.dashboard;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;

/// Requests the dashboard of the PD member at `address`.
record DashboardClient(String address) {
  private static final ObjectMapper JSON = new ObjectMapper();

  /// Sends a request; `headers` are names and values in turn.
  HttpResponse<String> send(String method, String path, String... headers) {
    var request =
        HttpRequest.newBuilder(URI.create("http://" + address + path))
            .version(HttpClient.Version.HTTP_1_1)
            .timeout(Duration.ofSeconds(60))
            .method(method, HttpRequest.BodyPublishers.noBody());
    if (headers.length > 0) {
      request.headers(headers);
    }
    try (var web = HttpClient.newHttpClient()) {
      return web.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString()).join();
    }
  }

  /// The response of a view, which must succeed.
  JsonNode view(String nameAndQuery) {
    return body(nameAndQuery, 200);
  }

  /// The message of a view that must fail with `status`.
  String error(String nameAndQuery, int status) {
    return body(nameAndQuery, status).path("error").asText();
  }

  private JsonNode body(String nameAndQuery, int status) {
    var response = send("GET", "/dashboard/api/" + nameAndQuery);
    assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
    try {
      return JSON.readTree(response.body());
    } catch (JsonProcessingException e) {
      throw new AssertionError(response.body(), e);
    }
  }
}
