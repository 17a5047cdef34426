package dev.cairn.rpc.placement;

import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.HexFormat;
import kvproto.cairnpb.JobRecord;
import kvproto.etcdserverpb.DeleteRangeRequest;
import kvproto.etcdserverpb.KVGrpc;
import kvproto.etcdserverpb.PutRequest;
import kvproto.etcdserverpb.RangeRequest;

/// The latest backups and restores, for the dashboard: `/cairn/jobs/<start timestamp in hex>` in
/// PD's etcd keys, each a [JobRecord]. Blocking.
public record JobLog(PdClient pd) {
  public static final String DIRECTORY = "/cairn/jobs/";

  private static final int KEPT_MAX = 100;
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  /// Adds or replaces the record of the job that started at `startTs`.
  public void put(long startTs, JobRecord job) {
    call(
        KVGrpc.getPutMethod(),
        PutRequest.newBuilder().setKey(key(startTs)).setValue(job.toByteString()).build());
  }

  /// Deletes all but the latest records.
  public void trim() {
    var jobs =
        call(
                KVGrpc.getRangeMethod(),
                RangeRequest.newBuilder()
                    .setKey(key(0))
                    .setRangeEnd(key(-1))
                    .setKeysOnly(true)
                    .build())
            .getKvsList();
    if (jobs.size() > KEPT_MAX) {
      call(
          KVGrpc.getDeleteRangeMethod(),
          DeleteRangeRequest.newBuilder()
              .setKey(key(0))
              .setRangeEnd(jobs.get(jobs.size() - KEPT_MAX).getKey())
              .build());
    }
  }

  private static ByteString key(long startTs) {
    return ByteString.copyFromUtf8(DIRECTORY + HexFormat.of().toHexDigits(startTs));
  }

  private <Q, R> R call(MethodDescriptor<Q, R> method, Q request) {
    return PdClient.await(
        pd.call(PdCall.etcd(method, request), PdRetries.forJob(TIMEOUT, TIMEOUT)));
  }
}
