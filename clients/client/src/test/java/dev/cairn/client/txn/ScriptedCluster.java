package dev.cairn.client.txn;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.env.RandomSource;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.base.testing.ManualClock;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.client.error.InterruptedCallException;
import dev.cairn.client.error.UnavailableException;
import dev.cairn.client.internal.TxnContext;
import dev.cairn.client.routing.KeyCodec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Function;
import kvproto.kvrpcpb.BatchRollbackRequest;
import kvproto.kvrpcpb.BatchRollbackResponse;
import kvproto.kvrpcpb.CheckTxnStatusRequest;
import kvproto.kvrpcpb.CheckTxnStatusResponse;
import kvproto.kvrpcpb.CommitRequest;
import kvproto.kvrpcpb.CommitResponse;
import kvproto.kvrpcpb.GetRequest;
import kvproto.kvrpcpb.GetResponse;
import kvproto.kvrpcpb.PessimisticLockRequest;
import kvproto.kvrpcpb.PessimisticLockResponse;
import kvproto.kvrpcpb.PessimisticRollbackRequest;
import kvproto.kvrpcpb.PessimisticRollbackResponse;
import kvproto.kvrpcpb.PrewriteRequest;
import kvproto.kvrpcpb.PrewriteResponse;
import kvproto.kvrpcpb.TxnHeartBeatRequest;
import kvproto.kvrpcpb.TxnHeartBeatResponse;
import kvproto.metapb.Peer;
import kvproto.metapb.Region;
import kvproto.metapb.RegionEpoch;

/// A fake cluster of two Regions, split at key `m`, with scripted responses. Time advances only
/// when a caller sleeps. Not thread-safe.
final class ScriptedCluster implements TxnCluster {
  private static final long BEGUN_MILLIS = 1_000_000;
  private static final ByteString MIDDLE = stored("m");

  private final List<Object> requests = new ArrayList<>();
  private Function<Object, Reply<?>> script = _ -> new Reply.NoResponse<>();
  final ManualClock clock = new ManualClock(0, BEGUN_MILLIS);
  private long counter;

  /// PD's GC safe point.
  long safePoint;

  /// Whether the client is being closed.
  boolean isClosing;

  /// How long PD takes for a timestamp.
  Duration pdLatency = Duration.ZERO;

  /// Whether `open` is interrupted before its timestamp arrives.
  boolean isInterrupted;

  /// The requests that the interrupted call would have sent.
  Function<Long, ?> abandonedRequests = _ -> List.of();

  /// Whether `runInParallel` is interrupted just as its tasks finish.
  boolean isInterruptedAfterTasks;

  /// Whether heartbeats, which would run forever here, are dropped.
  boolean dropsDelayedTasks;

  /// The latest of those, which a test may still run.
  Runnable lastDroppedTask;

  /// The reply of a store that has no data, and where every checked transaction is running.
  static Reply<?> success(Object request) {
    return new Reply.Response<>(
        switch (request) {
          case PrewriteRequest one when one.getTryOnePc() ->
              PrewriteResponse.newBuilder().setOnePcCommitTs(one.getMinCommitTs()).build();
          case PrewriteRequest one ->
              PrewriteResponse.newBuilder()
                  .setMinCommitTs(one.getUseAsyncCommit() ? one.getMinCommitTs() : 0)
                  .build();
          case CommitRequest _ -> CommitResponse.getDefaultInstance();
          case BatchRollbackRequest _ -> BatchRollbackResponse.getDefaultInstance();
          case GetRequest _ -> GetResponse.newBuilder().setNotFound(true).build();
          case TxnHeartBeatRequest _ -> TxnHeartBeatResponse.getDefaultInstance();
          case CheckTxnStatusRequest _ ->
              CheckTxnStatusResponse.newBuilder().setLockTtl(60_000).build();
          case PessimisticLockRequest _ ->
              PessimisticLockResponse.newBuilder()
                  .addValues(ByteString.EMPTY)
                  .addNotFounds(true)
                  .build();
          case PessimisticRollbackRequest _ -> PessimisticRollbackResponse.getDefaultInstance();
          default -> throw new AssertionError("not expected: " + request);
        });
  }

  private static ByteString stored(String key) {
    return ByteString.copyFrom(KeyCodec.TXN.toStored(ByteString.copyFromUtf8(key)).bytes());
  }

  /// Sets the reply to each later request.
  void respondWith(Function<Object, Reply<?>> newScript) {
    script = newScript;
  }

  /// All requests of that type so far.
  <Q> List<Q> requests(Class<Q> kind) {
    return requests.stream().filter(kind::isInstance).map(kind::cast).toList();
  }

  TxnClient client(TxnConfig config) {
    var random =
        new RandomSource() {
          @Override
          public long nextLong() {
            return 0;
          }

          @Override
          public int nextInt(int bound) {
            return 0;
          }
        };
    return TxnContext.of(this, clock, random, config).client();
  }

  OptionalLong timestamp() {
    return OptionalLong.of(Timestamps.of(clock.wallMillis(), ++counter));
  }

  @Override
  public OptionalLong timestamp(Duration timeout) {
    if (timeout.compareTo(pdLatency) < 0) {
      pause(timeout);
      throw new UnavailableException("PD did not respond in time", null);
    }
    pause(pdLatency);
    return timestamp();
  }

  @Override
  public OptionalLong safePoint(Duration timeout) {
    return OptionalLong.of(safePoint);
  }

  @Override
  public Optional<RegionLeader> region(Key stored, Duration timeout) {
    boolean isLow = stored.compareTo(Key.of(MIDDLE.toByteArray())) < 0;
    var leader = Peer.newBuilder().setId(isLow ? 11 : 12).setStoreId(1).build();
    var region =
        Region.newBuilder()
            .setId(isLow ? 1 : 2)
            .setRegionEpoch(RegionEpoch.newBuilder().setVersion(1).setConfVer(1))
            .setStartKey(isLow ? ByteString.EMPTY : MIDDLE)
            .setEndKey(isLow ? MIDDLE : ByteString.EMPTY)
            .addPeers(leader)
            .build();
    return Optional.of(new RegionLeader(region, leader));
  }

  @Override
  public <Q, R> List<Reply<R>> open(
      List<Peer> to,
      Rpc<Q, R> rpc,
      Function<Long, List<Q>> making,
      Consumer<List<Reply<R>>> aside,
      Duration timeout) {
    if (isInterrupted) {
      abandonedRequests = making;
      throw new CairnException(ErrorCode.REQUEST_FAILED, "interrupted");
    }
    return TxnCluster.super.open(to, rpc, making, aside, timeout);
  }

  @Override
  @SuppressWarnings("unchecked") // the script returns the request's response type
  public <Q, R> Reply<R> send(Peer to, Rpc<Q, R> rpc, Q request, Duration timeout) {
    requests.add(request);
    var reply = (Reply<R>) script.apply(request);
    if (reply instanceof Reply.NoResponse<R>) {
      pause(timeout);
    }
    return reply;
  }

  @Override
  public boolean isClosing() {
    return isClosing;
  }

  @Override
  public void pause(Duration time) {
    clock.advance(time);
  }

  @Override
  public void runInParallel(List<Runnable> tasks) {
    tasks.forEach(Runnable::run);
    if (isInterruptedAfterTasks) {
      throw new InterruptedCallException("interrupted", null);
    }
  }

  @Override
  public void schedule(Duration delay, Runnable task) {
    if (dropsDelayedTasks) {
      lastDroppedTask = task;
    } else {
      TxnCluster.super.schedule(delay, task);
    }
  }

  @Override
  public void runInBackground(Runnable task) {
    task.run();
  }
}
