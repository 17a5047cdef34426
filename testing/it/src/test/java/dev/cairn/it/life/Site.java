package dev.cairn.it.life;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import dev.cairn.client.ApiVersion;
import dev.cairn.client.CairnClient;
import dev.cairn.client.Range;
import dev.cairn.it.cluster.CairnClients;
import dev.cairn.it.cluster.Command;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.net.http.JsonHttpClient;
import dev.cairn.rpc.placement.PdClient;
import dev.cairn.tools.io.PdHttpClient;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import kvproto.kvrpcpb.UnsafeDestroyRangeRequest;
import kvproto.tikvpb.TikvGrpc;

/// One cluster, as its commands and clients see it.
final class Site implements AutoCloseable {
  private static final JsonHttpClient HTTP = JsonHttpClient.local(RealCluster.DEADLINE);

  private final Sandbox sandbox;
  private final Servers servers;
  private final Map<String, CairnClient> clients = new HashMap<>();
  private boolean isClosed;

  /// Starts an empty cluster.
  Site(Sandbox sandbox, int stores) {
    this.sandbox = sandbox;
    this.servers = new Servers(sandbox.newPath("cluster"), sandbox.plan().apiVersion(), stores);
    sandbox.closeAtEnd(this::close);
    servers.start();
  }

  String pdAddress() {
    return servers.pdAddress();
  }

  /// Closes the clients, and returns the servers for an operation that restarts them.
  Servers maintain() {
    clients.values().forEach(CairnClient::close);
    clients.clear();
    return servers;
  }

  boolean hasKeyspaces() {
    return sandbox.plan().apiVersion() == ApiVersion.V2;
  }

  Command cairn(String line) {
    return sandbox.cairn(
        "%s --pd %s --timeout %d".formatted(line, pdAddress(), RealCluster.DEADLINE.toSeconds()));
  }

  /// Runs a command that must succeed.
  void run(String line) {
    cairn(line).assertSuccess();
  }

  void recoverPd(String flags) {
    sandbox
        .cairn(("pd-recover --endpoints http://" + pdAddress() + " " + flags).strip())
        .assertSuccess();
  }

  CairnClient client(String keyspace) {
    return clients.computeIfAbsent(
        keyspace,
        _ -> {
          var builder = CairnClients.patient(pdAddress()).apiVersion(sandbox.plan().apiVersion());
          return (hasKeyspaces() ? builder.keyspace(keyspace) : builder).connect();
        });
  }

  long now() {
    return client(State.DEFAULT).txn().timestamp();
  }

  long clusterId() {
    try (var connection = servers.connect()) {
      return PdClient.await(connection.pd().clusterId());
    }
  }

  /// Sends `UnsafeDestroyRange` to every store.
  void destroyRange(ByteString start, ByteString end) {
    var request = UnsafeDestroyRangeRequest.newBuilder().setStartKey(start).setEndKey(end).build();
    try (var connection = servers.connect()) {
      for (var store : servers.storeAddresses()) {
        Sandbox.await(
            "the range is destroyed",
            () -> {
              var response =
                  connection
                      .call(
                          store,
                          TikvGrpc.getUnsafeDestroyRangeMethod(),
                          request,
                          RealCluster.DEADLINE)
                      .get();
              assertThat(response).isEqualTo(response.getDefaultInstanceForType());
            });
      }
    }
  }

  /// Reads PD's HTTP API, which costs far less than a command.
  JsonNode get(String path) {
    return new PdHttpClient(List.of(pdAddress()), HTTP).get(path);
  }

  Map<String, State.Keyspace> keyspaces() {
    if (!hasKeyspaces()) {
      return State.EMPTY.keyspaces();
    }
    var found = new HashMap<String, State.Keyspace>();
    for (var one : get("/pd/api/v2/keyspaces").required("keyspaces")) {
      found.put(
          one.required("name").asText(),
          new State.Keyspace(
              one.path("id").asInt(), one.required("state").asText().equals("ENABLED")));
    }
    return found;
  }

  /// Reads all keyspaces and pairs, and fails unless they are as expected.
  void check(String subject, Expectation expected) {
    var state = new State(keyspaces(), Map.of());
    for (var keyspace : state.enabled()) {
      var client = client(keyspace);
      for (var kind : State.Kind.values()) {
        var scan =
            kind == State.Kind.RAW
                ? client.raw().scan(Range.all())
                : client.txn().snapshot().scan(Range.all());
        for (var pair : scan) {
          state = state.with(new State.Key(keyspace, kind, pair.keyString()), pair.valueString());
        }
      }
    }
    assertThat(expected.differences(state))
        .as("differences of %s from the model", subject)
        .isEmpty();
  }

  /// Loses the cluster: its stores do not flush their logs.
  @Override
  public void close() {
    if (!isClosed) {
      isClosed = true;
      maintain().close();
    }
  }
}
