package dev.cairn.client.internal;

import com.google.protobuf.ByteString;
import dev.cairn.base.env.Env;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.net.channel.Backoff;
import dev.cairn.net.channel.Deadline;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import kvproto.errorpb.Error;
import kvproto.kvrpcpb.KvPair;
import kvproto.kvrpcpb.RawBatchPutRequest;
import kvproto.kvrpcpb.RawBatchPutResponse;
import kvproto.kvrpcpb.RawDeleteRequest;
import kvproto.kvrpcpb.RawDeleteResponse;
import kvproto.kvrpcpb.RawGetRequest;
import kvproto.kvrpcpb.RawGetResponse;
import kvproto.kvrpcpb.RawPutRequest;
import kvproto.kvrpcpb.RawPutResponse;
import kvproto.kvrpcpb.RawScanRequest;
import kvproto.kvrpcpb.RawScanResponse;
import kvproto.tikvpb.TikvGrpc;
import org.jspecify.annotations.Nullable;

/// A blocking client for raw keys. Thread-safe.
///
/// A request is retried with backoff while the cluster reports that it had no effect (no leader,
/// stale Region, server busy). A read is also retried after a connection failure. A write is not,
/// because it may have been applied, and the error says so; [#retryingWrites] retries it too, as
/// TiKV's official clients do.
public final class RawKvClient {
  private static final Duration ATTEMPT_MAX = Duration.ofSeconds(5);
  private static final Duration BACKOFF_FIRST = Duration.ofMillis(20);
  private static final Duration BACKOFF_MAX = Duration.ofMillis(500);

  /// Extra time for a PD request to fail with its own, more specific error.
  private static final Duration PD_GRACE = Duration.ofSeconds(4);

  private static final int SCAN_PAGE = 1024;

  private final ClusterConnection cluster;
  private final Duration timeout;
  private final boolean retriesWrites;
  private final Env env = SystemEnv.create();

  /// Creates a client whose calls fail after `timeout`.
  public RawKvClient(ClusterConnection cluster, Duration timeout) {
    this(cluster, timeout, false);
  }

  private RawKvClient(ClusterConnection cluster, Duration timeout, boolean retriesWrites) {
    this.cluster = cluster;
    this.timeout = timeout;
    this.retriesWrites = retriesWrites;
  }

  /// Creates a client that also retries writes whose outcome is unknown. Safe only for keys with a
  /// single writer.
  public static RawKvClient retryingWrites(ClusterConnection cluster, Duration timeout) {
    return new RawKvClient(cluster, timeout, true);
  }

  /// The value of `key`, if it exists.
  public Optional<ByteString> get(ByteString key) {
    var response =
        call(
            new RawRpc<>(
                "get",
                TikvGrpc.getRawGetMethod(),
                to -> RawGetRequest.newBuilder().setContext(to.context()).setKey(key).build(),
                r -> r.hasRegionError() ? r.getRegionError() : null,
                RawGetResponse::getError,
                false),
            key);
    return response.response().getNotFound()
        ? Optional.empty()
        : Optional.of(response.response().getValue());
  }

  /// Sets the value of `key`.
  public void put(ByteString key, ByteString value) {
    call(
        new RawRpc<>(
            "put",
            TikvGrpc.getRawPutMethod(),
            to ->
                RawPutRequest.newBuilder()
                    .setContext(to.context())
                    .setKey(key)
                    .setValue(value)
                    .build(),
            r -> r.hasRegionError() ? r.getRegionError() : null,
            RawPutResponse::getError,
            true),
        key);
  }

  /// Writes the pairs with one request for each Region. Not atomic across Regions.
  public void batchPut(List<KvPair> pairs) {
    var left = pairs;
    while (!left.isEmpty()) {
      var written = putInFirstRegion(left);
      left = left.stream().filter(pair -> !written.contains(pair.getKey())).toList();
    }
  }

  private RegionRoute putInFirstRegion(List<KvPair> pairs) {
    var rpc =
        new RawRpc<>(
            "batch put",
            TikvGrpc.getRawBatchPutMethod(),
            to ->
                RawBatchPutRequest.newBuilder()
                    .setContext(to.context())
                    .addAllPairs(pairs.stream().filter(pair -> to.contains(pair.getKey())).toList())
                    .build(),
            r -> r.hasRegionError() ? r.getRegionError() : null,
            RawBatchPutResponse::getError,
            true);
    return call(rpc, pairs.getFirst().getKey()).from();
  }

  /// Deletes `key` if it exists.
  public void delete(ByteString key) {
    call(
        new RawRpc<>(
            "delete",
            TikvGrpc.getRawDeleteMethod(),
            to -> RawDeleteRequest.newBuilder().setContext(to.context()).setKey(key).build(),
            r -> r.hasRegionError() ? r.getRegionError() : null,
            RawDeleteResponse::getError,
            true),
        key);
  }

  /// The first `limit` pairs from `from` (inclusive) to `to` (exclusive; empty for unbounded), in
  /// key order, across Regions.
  public List<KvPair> scan(ByteString from, ByteString to, int limit, boolean keysOnly) {
    var pairs = new ArrayList<KvPair>();
    var next = from;
    while (pairs.size() < limit) {
      var start = next;
      int page = Math.min(SCAN_PAGE, limit - pairs.size());
      var response =
          call(
              new RawRpc<>(
                  "scan",
                  TikvGrpc.getRawScanMethod(),
                  at ->
                      RawScanRequest.newBuilder()
                          .setContext(at.context())
                          .setStartKey(start)
                          .setEndKey(to)
                          .setLimit(page)
                          .setKeyOnly(keysOnly)
                          .build(),
                  RawKvClient::scanError,
                  RawKvClient::scanFailure,
                  false),
              start);
      var found = response.response().getKvsList();
      pairs.addAll(found);
      if (found.size() == page) {
        next = found.getLast().getKey().concat(ByteString.copyFrom(new byte[1]));
      } else {
        next = response.from().region().getEndKey();
        if (next.isEmpty() || (!to.isEmpty() && isAtOrAfter(next, to))) {
          break;
        }
      }
    }
    return pairs;
  }

  private static boolean isAtOrAfter(ByteString key, ByteString end) {
    return ByteString.unsignedLexicographicalComparator().compare(key, end) >= 0;
  }

  private static @Nullable Error scanError(RawScanResponse response) {
    return response.hasRegionError() ? response.getRegionError() : null;
  }

  private static String scanFailure(RawScanResponse response) {
    return response.getKvsCount() > 0 && response.getKvs(0).hasError()
        ? response.getKvs(0).getError().getAbort()
        : "";
  }

  /// Describes one kind of RPC.
  ///
  /// @param name the operation's name in errors
  /// @param request builds the request for each attempt
  /// @param regionError extracts the Region error from a response
  /// @param failure extracts any other error; empty for none
  private record RawRpc<Q, R>(
      String name,
      MethodDescriptor<Q, R> method,
      Function<RegionRoute, Q> request,
      Function<R, @Nullable Error> regionError,
      Function<R, String> failure,
      boolean write) {}

  private record RoutedResponse<R>(RegionRoute from, R response) {}

  private <Q, R> RoutedResponse<R> call(RawRpc<Q, R> call, ByteString key) {
    var deadline = Deadline.in(timeout, env.clock());
    var backoff = new Backoff(BACKOFF_FIRST, BACKOFF_MAX, env.dice());
    var lastError = "no attempt was made";
    while (!deadline.expired()) {
      @Nullable RegionRoute route = null;
      try {
        route = locate(key, deadline);
        var response = attempt(call, route, deadline);
        var regionError = call.regionError().apply(response);
        if (regionError == null) {
          var failure = call.failure().apply(response);
          if (!failure.isEmpty()) {
            throw new CairnException(ErrorCode.REQUEST_FAILED, call.name() + ": " + failure);
          }
          return new RoutedResponse<>(route, response);
        }
        if (regionError.hasRaftEntryTooLarge()) {
          throw new CairnException(
              ErrorCode.REQUEST_FAILED, call.name() + ": " + regionError.getMessage());
        }
        if (regionError.hasUndeterminedResult() && isAtMostOnce(call)) {
          throw outcomeUnknown(call, regionError.getMessage(), null);
        }
        lastError = route.address() + " returned: " + regionError.getMessage();
        onRegionError(route, regionError);
      } catch (StatusRuntimeException e) {
        if (isAtMostOnce(call) && !neverSent(e)) {
          throw outcomeUnknown(call, e.getStatus().toString(), e);
        }
        lastError = String.valueOf(e.getMessage());
        if (route != null) {
          cluster.regions().invalidate(route, null);
          cluster.channels().retryNow(route.address());
        }
      } catch (RetryableLookupException e) {
        lastError = String.valueOf(e.getMessage());
      }
      pause(backoff.next(), deadline);
    }
    throw new CairnException(
        ErrorCode.REQUEST_FAILED,
        call.name()
            + " did not succeed within "
            + timeout.toSeconds()
            + " s; last error: "
            + lastError);
  }

  /// Whether the call must not be retried once it may have been applied.
  private boolean isAtMostOnce(RawRpc<?, ?> call) {
    return call.write() && !retriesWrites;
  }

  private static CairnException outcomeUnknown(
      RawRpc<?, ?> call, String reason, @Nullable Throwable cause) {
    return new CairnException(
        ErrorCode.REQUEST_FAILED,
        "the "
            + call.name()
            + " may or may not have been applied: "
            + reason
            + "; read the key to find out",
        cause);
  }

  /// Whether the call failed before it had a connection.
  private static boolean neverSent(StatusRuntimeException e) {
    for (Throwable cause = e; cause != null; cause = cause.getCause()) {
      if (cause instanceof ConnectException) {
        return true;
      }
    }
    return false;
  }

  private void onRegionError(RegionRoute route, Error regionError) {
    if (!regionError.hasServerIsBusy()) {
      var hint =
          regionError.hasNotLeader() && regionError.getNotLeader().hasLeader()
              ? regionError.getNotLeader().getLeader()
              : null;
      cluster.regions().invalidate(route, hint);
    }
  }

  private RegionRoute locate(ByteString key, Deadline deadline) {
    try {
      return await(cluster.regions().locate(key), deadline);
    } catch (ExecutionException failed) {
      if (failed.getCause() instanceof CairnException cause) {
        if (cause.code() == ErrorCode.REQUEST_FAILED) {
          throw new RetryableLookupException(String.valueOf(cause.getMessage()), cause);
        }
        throw cause;
      }
      throw new CairnException(ErrorCode.REQUEST_FAILED, "Region lookup in PD failed", failed);
    }
  }

  private <Q, R> R attempt(RawRpc<Q, R> call, RegionRoute route, Deadline deadline) {
    var request = call.request().apply(route);
    var attemptTimeout = deadline.remainingAtMost(ATTEMPT_MAX);
    try {
      return cluster.call(route.address(), call.method(), request, attemptTimeout).get();
    } catch (ExecutionException failed) {
      if (failed.getCause() instanceof StatusRuntimeException status) {
        throw status;
      }
      throw new CairnException(ErrorCode.BUG, call.name() + " failed", failed);
    } catch (InterruptedException interrupted) {
      throw interrupted(interrupted);
    }
  }

  private static <T> T await(CompletableFuture<T> future, Deadline deadline)
      throws ExecutionException {
    try {
      return future.get(deadline.remaining().plus(PD_GRACE).toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException interrupted) {
      throw interrupted(interrupted);
    } catch (TimeoutException e) {
      throw new RetryableLookupException("Region lookup in PD timed out", e);
    }
  }

  private static void pause(Duration wait, Deadline deadline) {
    try {
      Thread.sleep(deadline.remainingAtMost(wait));
    } catch (InterruptedException interrupted) {
      throw interrupted(interrupted);
    }
  }

  private static CairnException interrupted(InterruptedException cause) {
    Thread.currentThread().interrupt();
    return new CairnException(ErrorCode.REQUEST_FAILED, "interrupted", cause);
  }

  /// A Region lookup failed in a way that a retry may fix.
  private static final class RetryableLookupException extends RuntimeException {
    private static final long serialVersionUID = 1;

    RetryableLookupException(String message, Throwable cause) {
      super(message, cause);
    }
  }
}
