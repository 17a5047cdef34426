package dev.cairn.tools.fence;

import dev.cairn.base.error.CairnException;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.rpc.placement.PdCall;
import dev.cairn.tools.fence.WriteFenceException.Kind;
import io.grpc.Status;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import kvproto.cairnpb.ChangeFenceRequest;
import kvproto.cairnpb.ChangeFenceResponse;
import kvproto.cairnpb.FenceSet;
import kvproto.cairnpb.FencesGrpc;
import kvproto.cairnpb.GetFencesRequest;
import kvproto.cairnpb.GetFencesResponse;

/// Reads and changes the write fences of a cluster. Thread-safe; every method blocks.
///
/// The stores learn of a change within a second, and at once with [#awaitEnforced]. A client passes
/// a fence if it was built with `CairnClientBuilder.fenceToken`, or uses `KeyCodec.withFenceToken`.
///
/// Methods throw [WriteFenceException], or `UnavailableException` if PD does not answer within the
/// connection's timeout. After the latter a change may have been made.
public final class WriteFences {
  private final ClusterConnection connection;

  public WriteFences(ClusterConnection connection) {
    this.connection = connection;
  }

  /// A random token that is not 0.
  public static long newToken() {
    return new SecureRandom().nextLong() | 1;
  }

  /// All fences, the cluster's first and then by keyspace. Needs the role viewer.
  public List<WriteFence> list() {
    return fenceSet().getFencesList().stream().map(WriteFence::decode).toList();
  }

  /// The fence of exactly this keyspace, or of [WriteFence#WHOLE_CLUSTER].
  public Optional<WriteFence> find(int keyspace) {
    return list().stream().filter(fence -> fence.keyspace() == keyspace).findAny();
  }

  /// Sets a fence whose version is 0, or replaces the one that has its version. Returns it with its
  /// new version. Needs the role admin.
  public WriteFence put(WriteFence fence) {
    long version = change(fence, /* remove= */ false);
    return new WriteFence(
        fence.keyspace(), fence.reason(), fence.token(), fence.note(), version, fence.lastTs());
  }

  /// Removes a fence that still has this version. Needs the role admin.
  public void remove(WriteFence fence) {
    var _ = change(fence, /* remove= */ true);
  }

  /// Returns when every store that is not a tombstone judges requests by the current fences, and
  /// has answered the writes that it admitted before. A transaction whose keys were all prewritten
  /// can still commit. Needs the role viewer.
  ///
  /// Even if it fails, the stores that answer have been told.
  public void awaitEnforced(Duration timeout) {
    awaitEnforced(timeout, Set.of());
  }

  /// Like [#awaitEnforced(Duration)], but waits for a server in `unreachable` only if it answers.
  public void awaitEnforced(Duration timeout, Set<String> unreachable) {
    new FenceEnforcement(connection, fenceSet()).await(timeout, unreachable);
  }

  /// The names of the servers that do not answer within the timeout.
  public Set<String> findUnreachable(Duration timeout) {
    return FenceEnforcement.findUnreachable(connection, timeout, name -> true);
  }

  private FenceSet fenceSet() {
    return call(new PdCall<>(
            FencesGrpc.getGetFencesMethod(),
            header -> GetFencesRequest.newBuilder().setHeader(header).build(),
            GetFencesResponse::getHeader))
        .getFences();
  }

  private long change(WriteFence fence, boolean remove) {
    var request =
        ChangeFenceRequest.newBuilder()
            .setFence(fence.encode())
            .setRemove(remove)
            .setChangeId(newToken());
    long revision =
        call(new PdCall<>(
                FencesGrpc.getChangeFenceMethod(),
                header -> request.setHeader(header).build(),
                ChangeFenceResponse::getHeader))
            .getRevision();
    if (revision == 0) {
      throw new WriteFenceException(
          Kind.CONFLICT,
          "another command has changed the write fence; see `cairn ctl fence`, and try again",
          null);
    }
    return revision;
  }

  private <Q, R> R call(PdCall<Q, R> call) {
    try {
      return connection.awaitPd(connection.pd().call(call), connection.timeout());
    } catch (CairnException e) {
      var code = Status.fromThrowable(e).getCode();
      if (code == Status.Code.UNIMPLEMENTED) {
        throw new WriteFenceException(Kind.UNSUPPORTED, "the PD of TiKV has no write fences", e);
      }
      if (code == Status.Code.PERMISSION_DENIED) {
        throw new WriteFenceException(Kind.DENIED, String.valueOf(e.getMessage()), e);
      }
      throw e;
    }
  }
}
