package dev.cairn.embedded;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.google.protobuf.ByteString;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.client.routing.KeyCodec;
import dev.cairn.net.placement.PdClient;
import dev.cairn.net.placement.PdRefusedException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.stream.Stream;

/// Creates and finds the keyspaces of API V2.
record Keyspaces(RunningCluster cluster) {
  static final String DEFAULT = "DEFAULT";

  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  int idOf(String name) {
    try {
      return PdClient.await(cluster.pd().keyspace(name)).getId();
    } catch (PdRefusedException e) {
      throw new IllegalArgumentException(
          "cannot use the keyspace '" + name + "': " + e.reason(), e);
    }
  }

  void create(String name) {
    var response = post(JsonNodeFactory.instance.objectNode().put("name", name).toString());
    if (response.statusCode() != HttpURLConnection.HTTP_OK) {
      throw new IllegalArgumentException(
          "cannot create the keyspace '" + name + "': " + response.body().strip());
    }
    awaitRegions(name);
  }

  /// PD splits at the bounds of a keyspace when it is first loaded, but waits only briefly for
  /// that.
  void awaitRegions(String name) {
    int id = idOf(name);
    cluster.split(
        Stream.of(KeyCodec.raw(id), KeyCodec.raw(id + 1), KeyCodec.txn(id), KeyCodec.txn(id + 1))
            .map(codec -> ByteString.copyFrom(codec.toStored(codec.prefix()).bytes()))
            .toList());
  }

  private HttpResponse<String> post(String body) {
    var request =
        HttpRequest.newBuilder(URI.create("http://" + cluster.pdAddress() + "/pd/api/v2/keyspaces"))
            .version(HttpClient.Version.HTTP_1_1)
            .timeout(TIMEOUT)
            .POST(HttpRequest.BodyPublishers.ofString(body))
            .build();
    // The default executor would keep threads after the client has closed.
    try (var http =
        HttpClient.newBuilder()
            .proxy(HttpClient.Builder.NO_PROXY)
            .executor(Thread::startVirtualThread)
            .build()) {
      return http.send(request, HttpResponse.BodyHandlers.ofString());
    } catch (IOException e) {
      throw new UncheckedIOException("cannot reach PD at " + cluster.pdAddress(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CairnException(ErrorCode.REQUEST_FAILED, "interrupted", e);
    }
  }
}
