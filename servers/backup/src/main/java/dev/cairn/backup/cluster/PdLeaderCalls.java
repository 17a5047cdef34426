package dev.cairn.backup.cluster;

import dev.cairn.backup.format.FullManifest.Keyspace;
import dev.cairn.base.env.Env;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.net.channel.Deadline;
import dev.cairn.net.channel.HostPort;
import dev.cairn.net.placement.PdClient;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import kvproto.keyspacepb.GetAllKeyspacesRequest;
import kvproto.keyspacepb.KeyspaceGrpc;
import kvproto.pdpb.DeleteGlobalGCBarrierRequest;
import kvproto.pdpb.ErrorType;
import kvproto.pdpb.PDGrpc;
import kvproto.pdpb.RequestHeader;
import kvproto.pdpb.ResponseHeader;
import kvproto.pdpb.SetGlobalGCBarrierRequest;
import org.jspecify.annotations.Nullable;

/// The calls to PD's leader that only a full backup makes. They block, retry for a while, and then
/// throw [CairnException].
final class PdLeaderCalls {
  private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration TIMEOUT = Duration.ofSeconds(15);
  private static final Duration RETRY_DELAY = Duration.ofMillis(200);

  private final ClusterConnection cluster;
  private final Env env;

  PdLeaderCalls(ClusterConnection cluster, Env env) {
    this.cluster = cluster;
    this.env = env;
  }

  /// Sets or renews a global GC barrier. Returns why PD refused it, or null.
  @Nullable String setGcBarrier(String id, long timestamp, Duration ttl) {
    return refusal(
        call(
                PDGrpc.getSetGlobalGCBarrierMethod(),
                header ->
                    SetGlobalGCBarrierRequest.newBuilder()
                        .setHeader(header)
                        .setBarrierId(id)
                        .setBarrierTs(timestamp)
                        .setTtlSeconds(ttl.toSeconds())
                        .build())
            .getHeader());
  }

  void deleteGcBarrier(String id) {
    check(
        call(
                PDGrpc.getDeleteGlobalGCBarrierMethod(),
                header ->
                    DeleteGlobalGCBarrierRequest.newBuilder()
                        .setHeader(header)
                        .setBarrierId(id)
                        .build())
            .getHeader());
  }

  /// All keyspace definitions, by id.
  List<Keyspace> keyspaces() {
    var response =
        call(
            KeyspaceGrpc.getGetAllKeyspacesMethod(),
            header -> GetAllKeyspacesRequest.newBuilder().setHeader(header).build());
    check(response.getHeader());
    return response.getKeyspacesList().stream()
        .map(meta ->
            new Keyspace(
                meta.getId(),
                meta.getName(),
                meta.getState().name(),
                new TreeMap<>(meta.getConfigMap())))
        .toList();
  }

  private static @Nullable String refusal(ResponseHeader header) {
    return header.getError().getType() == ErrorType.OK ? null : header.getError().getMessage();
  }

  private static void check(ResponseHeader header) {
    var refusal = refusal(header);
    if (refusal != null) {
      throw new CairnException(ErrorCode.REQUEST_FAILED, "PD refused a request: " + refusal);
    }
  }

  private <Q, R> R call(MethodDescriptor<Q, R> method, Function<RequestHeader, Q> request) {
    var deadline = Deadline.in(TIMEOUT, env.clock());
    while (true) {
      var members = PdClient.await(cluster.pd().members());
      var header =
          RequestHeader.newBuilder().setClusterId(members.getHeader().getClusterId()).build();
      Throwable failure = null;
      try {
        if (members.getLeader().getClientUrlsCount() > 0) {
          var address =
              HostPort.parse(members.getLeader().getClientUrls(0), "PD's leader").toString();
          return cluster.call(address, method, request.apply(header), ATTEMPT_TIMEOUT).get();
        }
      } catch (ExecutionException e) {
        failure = e;
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new CairnException(ErrorCode.REQUEST_FAILED, "interrupted while waiting for PD", e);
      }
      if (deadline.expired()) {
        throw new CairnException(
            ErrorCode.PD_UNREACHABLE,
            "PD did not answer "
                + method.getBareMethodName()
                + ": "
                + (failure == null ? "it has no leader" : failure.getMessage()),
            failure);
      }
      BackupRound.sleep(RETRY_DELAY);
    }
  }
}
