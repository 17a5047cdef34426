package dev.cairn.net.recovery;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.net.http.JsonHttpClient;
import dev.cairn.rpc.channel.HostPort;
import dev.cairn.rpc.tls.Tls;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/// Calls the routes of [RecoveryApi] on the first PD member that can answer. Thread-safe.
public final class RecoveryClient implements AutoCloseable {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);

  private final List<String> endpoints;
  private final JsonHttpClient http;

  /// `timeout` applies to each request to a member.
  public RecoveryClient(List<String> endpoints, Tls tls, Duration timeout) {
    this.endpoints = List.copyOf(endpoints);
    this.http = new JsonHttpClient(CONNECT_TIMEOUT, timeout, tls);
  }

  /// Sends a request. Throws [CairnException]: PD_UNREACHABLE if trying again may help, and
  /// REQUEST_FAILED if PD refused.
  public <T> T send(String method, String path, @Nullable Object body, Class<T> replyType) {
    var json = body == null ? null : RecoveryApi.encode(body);
    var failures = new StringJoiner("; ");
    for (var endpoint : endpoints) {
      var address = HostPort.parse(endpoint, "a PD endpoint");
      try {
        var response = http.send(method, http.uri(address, path), json);
        if (response.statusCode() < 500) {
          return parse(address, response, replyType);
        }
        failures.add(address + ": " + errorText(response));
      } catch (IOException e) {
        failures.add(address + ": " + e.getMessage());
      }
    }
    throw new CairnException(ErrorCode.PD_UNREACHABLE, "PD is unreachable: " + failures);
  }

  private static <T> T parse(HostPort address, HttpResponse<String> response, Class<T> type) {
    var unsupported = address + " is not a PD of Cairn";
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

  /// Fails the requests in progress and all later ones.
  @Override
  public void close() {
    http.close();
  }
}
