package dev.cairn.client.txn;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.env.Clock;
import dev.cairn.base.env.Dice;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.client.routing.KeyCodec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Function;
import kvproto.metapb.Peer;
import kvproto.metapb.Region;
import kvproto.metapb.RegionEpoch;

/// A fake cluster of two Regions, split at key `m`, with scripted responses. Time advances only
/// when a caller sleeps. Not thread-safe.
final class ScriptedCluster implements TxnCluster, Clock {
  private static final int COUNTER_BITS = 18;
  private static final long BEGUN_MILLIS = 1_000_000;
  private static final ByteString MIDDLE = stored("m");

  private final List<Object> requests = new ArrayList<>();
  private Function<Object, Reply<?>> script = _ -> new Reply.Lost<>();
  private long nanos;
  private long counter;

  /// PD's GC safe point.
  long safePoint;

  /// Whether `open` is interrupted before its timestamp arrives.
  boolean isInterrupted;

  /// The requests that the interrupted call would have sent.
  Function<Long, ?> abandonedRequests = _ -> List.of();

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
    var dice =
        new Dice() {
          @Override
          public long nextLong() {
            return 0;
          }

          @Override
          public int nextInt(int bound) {
            return 0;
          }
        };
    return new TxnClient(this, this, dice, config);
  }

  @Override
  public long monotonicNanos() {
    return nanos;
  }

  @Override
  public long wallMillis() {
    return BEGUN_MILLIS + nanos / 1_000_000;
  }

  @Override
  public OptionalLong timestamp() {
    return OptionalLong.of((wallMillis() << COUNTER_BITS) + ++counter);
  }

  @Override
  public OptionalLong safePoint() {
    return OptionalLong.of(safePoint);
  }

  @Override
  public Optional<Led> region(Key stored) {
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
    return Optional.of(new Led(region, leader));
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
    if (reply instanceof Reply.Lost<R>) {
      pause(timeout);
    }
    return reply;
  }

  @Override
  public void pause(Duration time) {
    nanos += time.toNanos();
  }

  @Override
  public void atOnce(List<Runnable> tasks) {
    tasks.forEach(Runnable::run);
  }

  @Override
  public void later(Runnable task) {
    task.run();
  }
}
