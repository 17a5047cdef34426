package dev.cairn.tools.transfer;

import com.google.protobuf.ByteString;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.net.channel.HostPort;
import dev.cairn.net.placement.PdClient;
import dev.cairn.tools.io.ErrorLine;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import kvproto.pdpb.GetMembersResponse;
import kvproto.pdpb.PDGrpc;
import kvproto.pdpb.RequestHeader;
import kvproto.pdpb.ResponseHeader;
import kvproto.pdpb.UpdateServiceGCSafePointRequest;
import kvproto.pdpb.UpdateServiceSafePointV2Request;
import org.jspecify.annotations.Nullable;

/// Keeps garbage collection from passing a timestamp until it is closed. It uses a service safe
/// point because released versions of PD have no GC barriers.
///
/// A failure is only a warning: the reads of a snapshot fail once GC has passed it.
public final class ServiceSafePoint implements AutoCloseable {
  private static final Duration TTL = Duration.ofMinutes(5);
  private static final Duration RENEWAL = Duration.ofSeconds(30);

  private final ByteString id = ByteString.copyFromUtf8("cairn-export-" + UUID.randomUUID());
  private final ScheduledExecutorService renewer = Executors.newSingleThreadScheduledExecutor();
  private final ClusterConnection cluster;
  private final @Nullable String keyspace;
  private final long timestamp;
  private final Consumer<String> warnings;

  private ServiceSafePoint(
      ClusterConnection cluster,
      @Nullable String keyspace,
      long timestamp,
      Consumer<String> warnings) {
    this.cluster = cluster;
    this.keyspace = keyspace;
    this.timestamp = timestamp;
    this.warnings = warnings;
  }

  /// Sets the safe point and keeps renewing it. `keyspace` is null for API V1.
  public static ServiceSafePoint hold(
      ClusterConnection cluster,
      @Nullable String keyspace,
      long timestamp,
      Consumer<String> warnings) {
    var point = new ServiceSafePoint(cluster, keyspace, timestamp, warnings);
    point.renew();
    long seconds = RENEWAL.toSeconds();
    var _ = point.renewer.scheduleWithFixedDelay(point::renew, seconds, seconds, TimeUnit.SECONDS);
    return point;
  }

  private void renew() {
    try {
      update(TTL);
    } catch (CairnException e) {
      warnings.accept(
          "cairn: cannot hold back garbage collection, so the export fails if GC passes its"
              + " snapshot: "
              + ErrorLine.of(e));
    }
  }

  /// A TTL of zero removes the safe point.
  private void update(Duration ttl) {
    var members = PdClient.await(cluster.pd().members());
    var header = RequestHeader.newBuilder().setClusterId(members.getHeader().getClusterId());
    var meta = keyspace == null ? null : PdClient.await(cluster.pd().keyspace(keyspace));
    if (meta != null
        && (meta.getConfigOrDefault("gc_management_type", "").equals("keyspace_level")
            || meta.getConfigOrDefault("safe_point_version", "").equals("v2"))) {
      var request =
          UpdateServiceSafePointV2Request.newBuilder()
              .setHeader(header)
              .setKeyspaceId(meta.getId())
              .setServiceId(id)
              .setSafePoint(timestamp)
              .setTtl(ttl.toSeconds());
      check(call(members, PDGrpc.getUpdateServiceSafePointV2Method(), request.build()).getHeader());
    } else {
      var request =
          UpdateServiceGCSafePointRequest.newBuilder()
              .setHeader(header)
              .setServiceId(id)
              .setSafePoint(timestamp)
              .setTTL(ttl.toSeconds());
      check(call(members, PDGrpc.getUpdateServiceGCSafePointMethod(), request.build()).getHeader());
    }
  }

  private static void check(ResponseHeader header) {
    if (header.hasError()) {
      throw new CairnException(ErrorCode.REQUEST_FAILED, header.getError().getMessage());
    }
  }

  private <Q, R> R call(GetMembersResponse members, MethodDescriptor<Q, R> method, Q request) {
    if (members.getLeader().getClientUrlsCount() == 0) {
      throw new CairnException(ErrorCode.PD_UNREACHABLE, "PD has no leader");
    }
    var leader = HostPort.parse(members.getLeader().getClientUrls(0), "PD's leader");
    try {
      return cluster.call(leader.toString(), method, request, cluster.timeout()).get();
    } catch (ExecutionException e) {
      throw new CairnException(ErrorCode.REQUEST_FAILED, ErrorLine.of(e), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CairnException(ErrorCode.REQUEST_FAILED, "interrupted", e);
    }
  }

  @Override
  public void close() {
    // Waits for a running renewal, which would otherwise set the safe point again.
    renewer.close();
    try {
      update(Duration.ZERO);
    } catch (CairnException e) {
      warnings.accept(
          "cairn: cannot remove the export's GC safe point, which expires within %d minutes: %s"
              .formatted(TTL.toMinutes(), ErrorLine.of(e)));
    }
  }
}
