package dev.cairn.server.extension;

import dev.cairn.net.access.PermissionTable;
import dev.cairn.server.handler.Rpc;
import dev.cairn.server.raw.RawRpcs;
import dev.cairn.server.txn.TxnRpcs;
import io.grpc.BindableService;
import io.grpc.ServerInterceptor;
import java.io.IOException;
import java.util.List;
import kvproto.pdpb.StoreStats;

/// A feature that a store can run without. The store calls the methods in the order of their
/// declaration, and its extensions in the order of their list.
///
/// An extension gives its threads to [StoreContext#teardown]. What it opens in [#start] is closed
/// before the Raft store, and what it opens earlier is closed after the gRPC port.
public interface StoreExtension {
  /// Opens an extension, before the store's port and its Raft store.
  interface Provider {
    /// `paths` includes what the extensions earlier in the list have added.
    StoreExtension open(StoreContext context, RequestPaths paths) throws IOException;
  }

  /// Adds a step to the paths of the store's requests.
  default RequestPaths intercept(RequestPaths paths) {
    return paths;
  }

  /// Its rows of the RPC table. Their handlers may use what those of the store share.
  default List<Rpc.Bound<?, ?>> rpcs(RawRpcs raw, TxnRpcs txn) {
    return List.of();
  }

  /// Its gRPC services. Calls can arrive before [#start].
  default List<BindableService> services() {
    return List.of();
  }

  /// What the calls of all the store's services pass, after authorization.
  default List<ServerInterceptor> interceptors() {
    return List.of();
  }

  /// Adds the methods of its services that do not require ADMIN. A method that requires READ or
  /// WRITE must itself check the keys against the caller's keyspaces.
  default PermissionTable addPermissions(PermissionTable table) {
    return table;
  }

  /// Called when the Raft store has started, before the store reports that it is ready.
  default void start(RunningStore running) {}

  /// Adds its fields to a store heartbeat. Called on the heartbeat's thread, also before [#start],
  /// and must not block.
  default void addToHeartbeat(StoreStats.Builder stats) {}

  /// Called at a graceful shutdown. It must run `transfer`, which moves the store's leaders away.
  default void aroundLeaderTransfer(Runnable transfer) {
    transfer.run();
  }

  /// Ends the streams that would delay the closing of the port. Called at every shutdown.
  default void endStreams() {}
}
