package dev.cairn.server;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.rpc.channel.HostPort;
import dev.cairn.rpc.placement.PdClient;
import dev.cairn.rpc.placement.StoreLookup;
import dev.cairn.server.config.StoreServerConfig;
import java.io.IOException;
import java.util.TreeMap;
import kvproto.metapb.StoreLabel;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The startup steps that register a store with PD.
final class StoreRegistration {
  private static final Logger log = LoggerFactory.getLogger(StoreRegistration.class);

  private StoreRegistration() {}

  static kvproto.metapb.Store describe(ServerContext context, HostPort address, HostPort status) {
    var config = context.config();
    var server = config.server();
    var advertised = advertisedAddress(server.advertiseAddr(), address, "--advertise-addr");
    var advertisedStatus =
        advertisedStatusAddress(server.advertiseStatusAddr(), status, advertised);
    var store =
        kvproto.metapb.Store.newBuilder()
            .setAddress(advertised.toString())
            .setStatusAddress(advertisedStatus.toString())
            .setVersion(StoreServer.REPORTED_VERSION)
            .setDeployPath(config.storage().dataDir().toString())
            .setCairnRawFormat(config.storage().rawFormat().code())
            .setCairnMessageLimit(context.memory().messageMax());
    if (!advertised.isValidTarget()) {
      log.atWarn()
          .addKeyValue("address", store.getAddress())
          .addKeyValue("rule", HostPort.HOST_SYNTAX)
          .log(
              "PD, other stores and Java clients cannot connect to this store's host name; set"
                  + " --advertise-addr to another");
    }
    new TreeMap<>(server.labels())
        .forEach(
            (key, value) -> store.addLabels(StoreLabel.newBuilder().setKey(key).setValue(value)));
    return store.build();
  }

  /// A status port that listens on all interfaces is reachable at the host of the gRPC address.
  static HostPort advertisedStatusAddress(String configured, HostPort listening, HostPort grpc) {
    var reachable =
        listening.isWildcard() ? new HostPort(grpc.host(), listening.port()) : listening;
    return advertisedAddress(configured, reachable, "--advertise-status-addr");
  }

  private static HostPort advertisedAddress(String configured, HostPort listening, String flag) {
    if (!configured.isEmpty()) {
      return HostPort.parse(configured, flag);
    }
    if (listening.isWildcard()) {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID,
          "the store listens on "
              + listening
              + ", which clients cannot connect to; set "
              + flag
              + " to a reachable address");
    }
    return listening;
  }

  static void checkNotRemoved(StoreServerConfig config, PdClient pd, long id) {
    if (PdClient.await(pd.store(id)) instanceof StoreLookup.Tombstone) {
      throw new CairnException(
          ErrorCode.DATA_DIR_FOREIGN,
          "data directory "
              + config.storage().dataDir()
              + " belongs to store "
              + id
              + ", which was removed from the cluster");
    }
  }

  /// Loads the default keyspace, which makes PD split Regions at its bounds. Must run before
  /// clients connect: API V2 clients cannot handle a Region that extends beyond their keyspace,
  /// least of all if it is split there later.
  static void splitAtKeyspaces(PdWait wait) throws IOException {
    try {
      var _ = wait.until(() -> PdClient.await(wait.pd().keyspace("DEFAULT")));
    } catch (CairnException failed) {
      log.atWarn()
          .addKeyValue("reason", failed)
          .log(
              "Cannot load the default keyspace from PD; starting anyway, but some API V2 clients"
                  + " may fail");
    }
  }
}
