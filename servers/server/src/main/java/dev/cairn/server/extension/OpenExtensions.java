package dev.cairn.server.extension;

import dev.cairn.net.access.PermissionTable;
import dev.cairn.server.handler.Rpc;
import dev.cairn.server.raw.RawRpcs;
import dev.cairn.server.region.RegionRpcs;
import dev.cairn.server.txn.TxnRpcs;
import io.grpc.BindableService;
import io.grpc.ServerInterceptors;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import kvproto.pdpb.StoreStats;

/// The extensions of one store. Each method calls the [StoreExtension] method of its name on all of
/// them.
///
/// @param paths the request paths with the steps of all extensions
public record OpenExtensions(List<StoreExtension> all, RequestPaths paths) {
  /// Opens the extensions in the order of `providers`.
  public static OpenExtensions open(
      List<StoreExtension.Provider> providers, StoreContext context, RequestPaths core)
      throws IOException {
    var opened = new ArrayList<StoreExtension>();
    var paths = core;
    for (var provider : providers) {
      var extension = provider.open(context, paths);
      opened.add(extension);
      paths = extension.intercept(paths);
    }
    return new OpenExtensions(List.copyOf(opened), paths);
  }

  /// The store's own rows of the RPC table, followed by those of the extensions.
  public List<Rpc.Bound<?, ?>> rpcs(RawRpcs raw, TxnRpcs txn, RegionRpcs regions) {
    var bound = new ArrayList<Rpc.Bound<?, ?>>();
    RawRpcs.ROWS.forEach(rpc -> bound.add(rpc.bind(raw)));
    TxnRpcs.ROWS.forEach(rpc -> bound.add(rpc.bind(txn)));
    RegionRpcs.ROWS.forEach(rpc -> bound.add(rpc.bind(regions)));
    all.forEach(extension -> bound.addAll(extension.rpcs(raw, txn)));
    bound.replaceAll(row -> paths.guard().protect(row));
    return bound;
  }

  /// The store's own services, followed by those of the extensions.
  public List<BindableService> services(BindableService... own) {
    var services = new ArrayList<>(List.of(own));
    all.forEach(extension -> services.addAll(extension.services()));
    var interceptors = all.stream().flatMap(one -> one.interceptors().stream()).toList();
    services.replaceAll(service -> () -> ServerInterceptors.intercept(service, interceptors));
    return services;
  }

  public PermissionTable addPermissions(PermissionTable core) {
    var table = core;
    for (var extension : all) {
      table = extension.addPermissions(table);
    }
    return table;
  }

  public void start(RunningStore running) {
    all.forEach(extension -> extension.start(running));
  }

  public void addToHeartbeat(StoreStats.Builder stats) {
    all.forEach(extension -> extension.addToHeartbeat(stats));
  }

  public void aroundLeaderTransfer(Runnable transfer) {
    var outermost = transfer;
    for (var extension : all.reversed()) {
      var inner = outermost;
      outermost = () -> extension.aroundLeaderTransfer(inner);
    }
    outermost.run();
  }

  public void endStreams() {
    all.forEach(StoreExtension::endStreams);
  }
}
