package dev.cairn.server;

import dev.cairn.base.format.ActiveFormatLevel;
import dev.cairn.base.format.FormatLevel;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.engine.replicated.Region;
import dev.cairn.multiraft.transport.AddressBook;
import dev.cairn.rpc.channel.EventLoops;
import dev.cairn.server.extension.Teardown;
import dev.cairn.server.grpc.InFlightRequests;
import dev.cairn.server.pd.ScratchPlacement;
import dev.cairn.server.pd.StoreAddressCache;
import dev.cairn.store.lifecycle.Bootstrap;
import java.io.IOException;
import java.time.Duration;

/// A store for the warm-up: the components of [ServingComponents] that a request passes, with one
/// Region, and without workers or a registration in PD.
final class ScratchStore {
  private static final int DISK_READS_MAX = 1024;

  private final ServerContext context;
  private final ClusterHandles handles;
  private final Teardown teardown;
  private final StorageComponent storage;
  private final TransactionComponent txn;
  private final GrpcComponent grpc;
  private final InFlightRequests inFlight = new InFlightRequests();

  /// Opens the port. Registers each component with `teardown`.
  ScratchStore(
      ServerContext context, EventLoops eventLoops, ClusterHandles handles, Teardown teardown)
      throws IOException {
    this.context = context;
    this.handles = handles;
    this.teardown = teardown;
    // As after a failure, closing does not flush.
    storage = new StorageComponent(context, handles.dataDir(), () -> true);
    teardown.push("storage", storage::close);
    var diskPool = context.env().loops().pool("disk-read", 1, DISK_READS_MAX, context.onFatal());
    teardown.push("disk read pool", diskPool::close);
    var level = new ActiveFormatLevel();
    level.raise(FormatLevel.SUPPORTED);
    txn = new TransactionComponent(context, handles.cluster(), storage.engine(), diskPool, level);
    teardown.push("transactions", txn::close);
    var quota = context.newRequestQuota();
    var requests =
        new RequestComponent(
            context,
            new RequestComponent.Dependencies(handles, txn, quota, diskPool, () -> 0),
            StoreExtensions.forWarmUp(),
            teardown);
    var addresses = new StoreAddressCache(handles.cluster().pd());
    grpc =
        new GrpcComponent(
            context,
            eventLoops,
            new GrpcComponent.Dependencies(
                handles, storage.engine(), txn, requests, addresses, inFlight));
    teardown.push("gRPC", grpc::close);
  }

  int port() {
    return grpc.address().port();
  }

  /// Starts to serve `peer`, whose Region has one more peer, at `otherAddress`.
  void start(Region region, Peer peer, String otherAddress) throws IOException {
    Bootstrap.createRegion(storage.engine(), storage.raftLog(), region, peer.id());
    AddressBook peers = (_, found) -> found.accept(new AddressBook.StoreAddress.At(otherAddress));
    var placement = new ScratchPlacement(FormatLevel.SUPPORTED);
    var raftstore =
        new RaftstoreComponent(
            context,
            handles.clusterId(),
            peer.store(),
            new RaftstoreComponent.Dependencies(
                handles.cluster(), storage, txn, placement, peers, inFlight, grpc::requestCounts));
    teardown.push("raftstore", raftstore::close);
    var loop = context.env().loops().open("index", context.onFatal());
    teardown.push("index loader", loop::close);
    txn.writeIndexes().start(loop, () -> 1, () -> 0);
    teardown.push("gRPC port", () -> grpc.closePort(Duration.ZERO));
  }
}
