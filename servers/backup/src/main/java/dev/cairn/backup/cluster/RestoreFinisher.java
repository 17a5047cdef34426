package dev.cairn.backup.cluster;

import com.google.common.collect.Lists;
import com.google.common.util.concurrent.Uninterruptibles;
import dev.cairn.backup.format.DefinitionsFile.Item;
import dev.cairn.backup.restore.RestoredDefinitions;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.net.revocation.RevokedKeys;
import dev.cairn.rpc.placement.DefinitionsClient;
import dev.cairn.rpc.placement.PdClient;
import dev.cairn.rpc.placement.PdRetries;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import kvproto.cairnpb.Definition;
import kvproto.cairnpb.RestoreGrpc;
import kvproto.cairnpb.SyncSafePointsRequest;
import kvproto.cairnpb.SyncSafePointsResponse;

/// The steps of a restore that change the state of PD. Each can be repeated. Blocking.
///
/// @param onWarning is told what could not be done
record RestoreFinisher(ClusterConnection cluster, PdRetries retries, Consumer<String> onWarning) {
  private static final int DEFINITIONS_PER_CALL = 16;
  private static final int NAMES_SHOWN = 20;
  private static final Duration STORE_TIMEOUT = Duration.ofSeconds(10);

  /// Gives the definitions to PD, and returns how many it has accepted.
  int restore(RestoredDefinitions definitions) {
    if (!definitions.uncertain().isEmpty()) {
      warn(
          "these changed at about the restored time, so check their settings: "
              + shortList(definitions.uncertain()));
    }
    return put(definitions.items());
  }

  /// Has PD revoke the keys. The stores get them from PD within seconds.
  void revoke(RevokedKeys keys) {
    var _ =
        put(
            keys.names().entrySet().stream()
                .map(key -> new Item(DefinitionsClient.REVOKED_KEY, key.getKey(), key.getValue()))
                .toList());
  }

  private int put(List<Item> items) {
    int restored = 0;
    for (var batch : Lists.partition(items, DEFINITIONS_PER_CALL)) {
      var response =
          PdClient.await(client().put(batch.stream().map(RestoreFinisher::toProto).toList()));
      response.getRefusalsList().forEach(refusal -> warn("not restored: " + refusal));
      restored += batch.size() - response.getRefusalsCount();
    }
    return restored;
  }

  void skip(List<Item> items, String reason) {
    if (!items.isEmpty()) {
      warn(
          "not restored, because "
              + reason
              + ": "
              + shortList(items.stream().map(Item::describe).toList()));
    }
  }

  /// Makes the stores refuse timestamps before `commitTs`, at which the cluster would look empty.
  void discardHistory(long commitTs) {
    var obstacles = new ArrayList<String>();
    PdClient.await(client().discardHistory(commitTs))
        .getBlockersList()
        .forEach(id -> obstacles.add("GC barrier " + id));
    var calls = new TreeMap<Long, Future<SyncSafePointsResponse>>();
    for (var store : PdClient.await(cluster.pd().stores(false))) {
      calls.put(
          store.getId(),
          cluster.call(
              store.getAddress(),
              RestoreGrpc.getSyncSafePointsMethod(),
              SyncSafePointsRequest.getDefaultInstance(),
              STORE_TIMEOUT));
    }
    calls.forEach((store, call) -> {
      try {
        var _ = Uninterruptibles.getUninterruptibly(call);
      } catch (ExecutionException failed) {
        obstacles.add("store " + store + " (" + Status.fromThrowable(failed).getCode() + ")");
      }
    });
    if (!obstacles.isEmpty()) {
      warn(
          "until the GC safe point passes the restore, a read or flashback from before it may find no data instead of failing, because of "
              + shortList(obstacles));
    }
  }

  private DefinitionsClient client() {
    return new DefinitionsClient(cluster.pd(), retries);
  }

  private static Definition toProto(Item item) {
    return Definition.newBuilder()
        .setKind(item.kind())
        .setId(item.id())
        .setValue(item.value())
        .build();
  }

  private static String shortList(List<String> names) {
    return names.size() <= NAMES_SHOWN
        ? String.join(", ", names)
        : String.join(", ", names.subList(0, NAMES_SHOWN))
            + " and "
            + (names.size() - NAMES_SHOWN)
            + " more";
  }

  /// The names come from the backup, and go to a terminal.
  private void warn(String text) {
    onWarning.accept(text.replaceAll("\\p{Cc}", "?"));
  }
}
