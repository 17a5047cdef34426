package dev.cairn.tools.io;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.net.channel.HostPort;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A client of PD's HTTP API.
public final class PdHttp {
  private static final ObjectMapper JSON = new ObjectMapper();

  private final List<String> endpoints;
  private final JsonHttp http;

  /// Tries these PD members (`host:port`) in order.
  public PdHttp(List<String> endpoints, JsonHttp http) {
    this.endpoints = List.copyOf(endpoints);
    this.http = http;
  }

  /// Sends a GET to the first reachable member. `path` is relative to `/pd/api/v1` unless it starts
  /// with `/pd/`.
  public JsonNode get(String path) {
    return send("GET", path, null);
  }

  /// Like [#get], with any method and an optional body.
  public JsonNode send(String method, String path, @Nullable JsonNode body) {
    var form = body == null ? null : body.toString();
    var refusals = new StringBuilder();
    for (var endpoint : endpoints) {
      var address = HostPort.parse(endpoint, "--pd");
      var uri = http.uri(address, path.startsWith("/pd/") ? path : "/pd/api/v1" + path);
      try {
        var answer = http.send(method, uri, form);
        if (answer.statusCode() == 403) {
          throw new CairnException(
              ErrorCode.REQUEST_FAILED,
              address + " rejected the request: " + answer.body().strip());
        }
        var said = JSON.readTree(answer.body());
        if (answer.statusCode() == 200) {
          return said;
        }
        throw new CairnException(
            ErrorCode.REQUEST_FAILED, "PD rejected the request: " + said.asText());
      } catch (JsonProcessingException notJson) {
        throw new CairnException(
            ErrorCode.PD_UNREACHABLE, uri + " is not a PD: its response is not JSON", notJson);
      } catch (IOException failed) {
        refusals.append(refusals.isEmpty() ? "" : "; ").append(address).append(": ");
        refusals.append(failed.getMessage() == null ? "no connection" : failed.getMessage());
      } catch (InterruptedException interrupted) {
        Thread.currentThread().interrupt();
        throw new CairnException(ErrorCode.REQUEST_FAILED, "interrupted", interrupted);
      }
    }
    throw new CairnException(ErrorCode.PD_UNREACHABLE, "PD is unreachable: " + refusals);
  }

  /// Parses a response body.
  public static JsonNode parse(String answer) {
    try {
      return JSON.readTree(answer);
    } catch (JsonProcessingException e) {
      throw new CairnException(ErrorCode.REQUEST_FAILED, "the response is not JSON: " + answer, e);
    }
  }

  /// Formats JSON with indentation.
  public static String pretty(JsonNode node) {
    try {
      return JSON.writerWithDefaultPrettyPrinter().writeValueAsString(node);
    } catch (JsonProcessingException e) {
      throw new CairnException(ErrorCode.BUG, "cannot format the response as JSON", e);
    }
  }
}
