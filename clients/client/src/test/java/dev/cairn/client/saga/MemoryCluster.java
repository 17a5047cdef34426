package dev.cairn.client.saga;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.env.RandomSource;
import dev.cairn.base.testing.ManualClock;
import dev.cairn.base.testing.ManualLoop;
import dev.cairn.client.Transactions;
import dev.cairn.client.internal.TxnContext;
import dev.cairn.client.txn.Rpc;
import dev.cairn.client.txn.TxnCluster;
import dev.cairn.client.txn.TxnConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import kvproto.kvrpcpb.BatchGetRequest;
import kvproto.kvrpcpb.BatchGetResponse;
import kvproto.kvrpcpb.BatchRollbackRequest;
import kvproto.kvrpcpb.BatchRollbackResponse;
import kvproto.kvrpcpb.GetRequest;
import kvproto.kvrpcpb.GetResponse;
import kvproto.kvrpcpb.KeyError;
import kvproto.kvrpcpb.KvPair;
import kvproto.kvrpcpb.Op;
import kvproto.kvrpcpb.PrewriteRequest;
import kvproto.kvrpcpb.PrewriteResponse;
import kvproto.kvrpcpb.ScanRequest;
import kvproto.kvrpcpb.ScanResponse;
import kvproto.kvrpcpb.TxnHeartBeatRequest;
import kvproto.kvrpcpb.TxnHeartBeatResponse;
import kvproto.kvrpcpb.WriteConflict;
import kvproto.metapb.Peer;
import kvproto.metapb.Region;

/// A fake cluster of one Region, in which every commit is 1PC. Time advances only in [#pause] and
/// [#freeze]. Not thread-safe.
public final class MemoryCluster implements TxnCluster {
  /// What happens to a commit whose client gets no response.
  public enum Loss {
    REQUEST,
    RESPONSE,
    /// The request arrives just before the next commit.
    DELAY
  }

  private record Version(long commitTs, boolean isPut, ByteString value) {}

  private final TreeMap<ByteString, List<Version>> data =
      new TreeMap<>(ByteString.unsignedLexicographicalComparator());
  private final List<PrewriteRequest> delayed = new ArrayList<>();
  private Loss loss = Loss.REQUEST;
  private int commitsToLose;
  private long lostStartTs;
  final ManualClock clock = new ManualClock(0, 1_000_000);
  private final ManualLoop background = new ManualLoop(clock);
  private long counter;
  private long firstMillis;

  /// Whether the caller is interrupted while it waits for the next lost response.
  public boolean interruptsAtLoss;

  /// The keys that gets and scans have returned.
  final List<String> keysRead = new ArrayList<>();

  /// The `request_source` of each get and prewrite.
  public final List<String> requestSources = new ArrayList<>();

  public Transactions client() {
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
    return new Transactions(TxnContext.of(this, clock, random, TxnConfig.DEFAULT));
  }

  /// Makes the next commits undetermined.
  public void loseCommits(int count, Loss how) {
    commitsToLose = count;
    loss = how;
  }

  /// Lets time pass without running background tasks, as in a paused process.
  public void freeze(Duration time) {
    clock.advance(time);
  }

  /// Moves the timestamps ahead of the clock, as a new PD leader does.
  public void changePdLeader(Duration lead) {
    firstMillis = clock.wallMillis() + lead.toMillis();
  }

  @Override
  public OptionalLong timestamp(Duration timeout) {
    return OptionalLong.of((Math.max(firstMillis, clock.wallMillis()) << 18) + ++counter);
  }

  @Override
  public OptionalLong safePoint(Duration timeout) {
    return OptionalLong.of(0);
  }

  @Override
  public Optional<RegionLeader> region(Key stored, Duration timeout) {
    var leader = Peer.newBuilder().setId(2).setStoreId(1).build();
    return Optional.of(
        new RegionLeader(Region.newBuilder().setId(1).addPeers(leader).build(), leader));
  }

  @Override
  @SuppressWarnings("unchecked") // each request gets its own response type
  public <Q, R> Reply<R> send(Peer to, Rpc<Q, R> rpc, Q request, Duration timeout) {
    if (isLost((Message) request)) {
      if (interruptsAtLoss) {
        interruptsAtLoss = false;
        Thread.currentThread().interrupt();
      }
      freeze(timeout);
      return new Reply.NoResponse<>();
    }
    if (request instanceof GetRequest get) {
      requestSources.add(get.getContext().getRequestSource());
    } else if (request instanceof PrewriteRequest prewrite) {
      requestSources.add(prewrite.getContext().getRequestSource());
    }
    Message response =
        switch (request) {
          case GetRequest get ->
              read(get.getKey(), get.getVersion())
                  .map(pair -> GetResponse.newBuilder().setValue(pair.getValue()).build())
                  .orElse(GetResponse.newBuilder().setNotFound(true).build());
          case BatchGetRequest get ->
              BatchGetResponse.newBuilder()
                  .addAllPairs(readAll(get.getKeysList(), get.getVersion(), Integer.MAX_VALUE))
                  .build();
          case ScanRequest scan ->
              ScanResponse.newBuilder()
                  .addAllPairs(
                      readAll(
                          data.subMap(scan.getStartKey(), scan.getEndKey()).keySet(),
                          scan.getVersion(),
                          scan.getLimit()))
                  .build();
          case PrewriteRequest prewrite -> {
            delayed.forEach(this::commit);
            delayed.clear();
            yield commit(prewrite);
          }
          case BatchRollbackRequest _ -> BatchRollbackResponse.getDefaultInstance();
          case TxnHeartBeatRequest _ -> TxnHeartBeatResponse.getDefaultInstance();
          default -> throw new AssertionError("unexpected request " + request);
        };
    return new Reply.Response<>((R) response);
  }

  private boolean isLost(Message request) {
    if (request instanceof BatchRollbackRequest rollback) {
      return rollback.getStartVersion() == lostStartTs;
    }
    if (!(request instanceof PrewriteRequest prewrite)) {
      return false;
    }
    if (commitsToLose > 0 && prewrite.getStartVersion() != lostStartTs) {
      commitsToLose--;
      lostStartTs = prewrite.getStartVersion();
      if (loss == Loss.RESPONSE) {
        commit(prewrite);
      } else if (loss == Loss.DELAY) {
        delayed.add(prewrite);
      }
    }
    return prewrite.getStartVersion() == lostStartTs;
  }

  private List<KvPair> readAll(Collection<ByteString> keys, long timestamp, int limit) {
    return keys.stream().flatMap(key -> read(key, timestamp).stream()).limit(limit).toList();
  }

  private Optional<KvPair> read(ByteString key, long timestamp) {
    keysRead.add(key.toStringUtf8());
    return data.getOrDefault(key, List.of()).reversed().stream()
        .filter(version -> version.commitTs() <= timestamp)
        .findFirst()
        .filter(Version::isPut)
        .map(version -> KvPair.newBuilder().setKey(key).setValue(version.value()).build());
  }

  private PrewriteResponse commit(PrewriteRequest request) {
    for (var mutation : request.getMutationsList()) {
      var versions = data.getOrDefault(mutation.getKey(), List.of());
      if (!versions.isEmpty() && versions.getLast().commitTs() > request.getStartVersion()) {
        var conflict = WriteConflict.newBuilder().setKey(mutation.getKey());
        return PrewriteResponse.newBuilder()
            .addErrors(KeyError.newBuilder().setConflict(conflict))
            .build();
      }
    }
    long commitTs = timestamp(Duration.ZERO).orElseThrow();
    for (var mutation : request.getMutationsList()) {
      data.computeIfAbsent(mutation.getKey(), _ -> new ArrayList<>())
          .add(new Version(commitTs, mutation.getOp() == Op.Put, mutation.getValue()));
    }
    return PrewriteResponse.newBuilder().setOnePcCommitTs(commitTs).build();
  }

  @Override
  public void pause(Duration time) {
    background.advance(time);
  }

  @Override
  public void runInParallel(List<Runnable> parallel) {
    parallel.forEach(Runnable::run);
  }

  @Override
  public void runInBackground(Runnable task) {
    schedule(Duration.ZERO, task);
  }

  @Override
  public void schedule(Duration delay, Runnable task) {
    background.schedule(delay, task);
  }
}
