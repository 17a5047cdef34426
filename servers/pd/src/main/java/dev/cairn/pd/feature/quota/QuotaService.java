package dev.cairn.pd.feature.quota;

import dev.cairn.pd.api.grpc.etcd.LeaderGuard;
import dev.cairn.pd.api.grpc.etcd.MappedCallback;
import dev.cairn.pd.service.etcd.BlockingEtcd;
import io.grpc.stub.StreamObserver;
import java.util.function.Function;
import kvproto.cairnpb.QuotaGrpc;
import kvproto.cairnpb.QuotaHeartbeatRequest;
import kvproto.cairnpb.QuotaHeartbeatResponse;
import kvproto.etcdserverpb.RangeRequest;
import kvproto.etcdserverpb.RangeResponse;

/// The `cairnpb.Quota` service. Thread-safe.
final class QuotaService extends QuotaGrpc.QuotaImplBase {
  private static final RangeRequest ALL = BlockingEtcd.under(TenantQuota.DIRECTORY);

  private final LeaderGuard guard;
  private final QuotaAllocator allocator;

  QuotaService(LeaderGuard guard, QuotaAllocator allocator) {
    this.guard = guard;
    this.allocator = allocator;
  }

  @Override
  public void quotaHeartbeat(
      QuotaHeartbeatRequest request, StreamObserver<QuotaHeartbeatResponse> out) {
    Function<RangeResponse, QuotaHeartbeatResponse> allocate =
        found -> allocator.heartbeat(request, TenantQuota.decode(found.getKvsList()));
    guard.callUnary(
        out, (store, callback) -> store.range(ALL, new MappedCallback<>(callback, allocate)));
  }
}
