package dev.cairn.embedded;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.google.protobuf.ByteString;
import dev.cairn.client.routing.KeyCodec;
import dev.cairn.net.http.JsonHttpClient;
import dev.cairn.rpc.channel.HostPort;
import dev.cairn.rpc.placement.PdClient;
import dev.cairn.rpc.placement.PdRefusedException;
import java.io.IOException;
import java.io.UncheckedIOException;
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
    if (response.statusCode() != 200) {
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
    var pd = HostPort.parse(cluster.pdAddress(), "PD's address");
    try (var http = JsonHttpClient.local(TIMEOUT)) {
      return http.send("POST", http.uri(pd, "/pd/api/v2/keyspaces"), body);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot reach PD at " + cluster.pdAddress(), e);
    }
  }
}
