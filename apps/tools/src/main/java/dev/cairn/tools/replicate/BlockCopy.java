package dev.cairn.tools.replicate;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.util.concurrent.Futures;
import dev.cairn.client.error.RejectedException;
import dev.cairn.rpc.placement.ClientBlocks;
import dev.cairn.rpc.placement.EtcdDirectory;
import dev.cairn.rpc.placement.PdClient;
import java.time.Duration;
import java.util.HexFormat;
import java.util.TreeSet;
import java.util.function.Consumer;
import kvproto.cairnpb.StoreClientsGrpc;
import kvproto.cairnpb.SyncBlocksRequest;

/// Makes the standby's cluster block the clients that the primary's blocks. It records which blocks
/// it has copied in the standby's PD, and removes only those.
///
/// ```
/// /cairn/copied-blocks/PRIMARY/HEX    the client's name; HEX is the same name in hexadecimal
/// ```
record BlockCopy(Site primary, Site standby, Consumer<String> reports) {
  private static final Duration SYNC_TIMEOUT = Duration.ofSeconds(2);

  /// Throws `CairnException` unless the standby has all of the primary's blocks.
  void compare() {
    var missing = new TreeSet<>(PdClient.await(blocks(primary).list()));
    missing.removeAll(PdClient.await(blocks(standby).list()));
    if (!missing.isEmpty()) {
      throw new RejectedException(
          "the standby does not block the client '" + missing.first() + "'", null);
    }
  }

  void run(Claim claim) {
    var wanted = PdClient.await(blocks(primary).list());
    var present = PdClient.await(blocks(standby).list());
    var copied =
        new EtcdDirectory(
            standby.connection().pd(), "/cairn/copied-blocks/" + primary.identity() + "/");
    for (var client : wanted) {
      if (!present.contains(client)) {
        claim.requireCurrent();
        copied.put(HexFormat.of().formatHex(client.getBytes(UTF_8)), client);
        set(client, true);
      }
    }
    copied
        .find("")
        .forEach((key, client) -> {
          if (!wanted.contains(client)) {
            claim.requireCurrent();
            set(client, false);
            copied.delete(key);
          }
        });
  }

  /// A store that does not answer asks PD by itself.
  private void set(String client, boolean isBlocked) {
    blocks(standby).set(client, isBlocked);
    var connection = standby.connection();
    var request =
        SyncBlocksRequest.newBuilder()
            .setClusterId(PdClient.await(connection.pd().clusterId()))
            .setClient(client)
            .build();
    var answers =
        PdClient.await(connection.pd().stores(/* withTombstones= */ false)).stream()
            .map(store ->
                connection.call(
                    store.getAddress(),
                    StoreClientsGrpc.getSyncBlocksMethod(),
                    request,
                    SYNC_TIMEOUT))
            .toList();
    var _ = Futures.getUnchecked(Futures.successfulAsList(answers));
    reports.accept((isBlocked ? "blocked" : "unblocked") + " the client '" + client + "'");
  }

  private static ClientBlocks blocks(Site site) {
    return new ClientBlocks(site.connection().pd());
  }
}
