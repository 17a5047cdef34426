package dev.cairn.server.grpc;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.replicated.Mutation;
import dev.cairn.engine.replicated.ReadOutcome;
import dev.cairn.engine.replicated.RegionContext;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.engine.replicated.ReplicatedKv;
import dev.cairn.engine.replicated.WriteCommand;
import dev.cairn.engine.replicated.WriteListener;
import dev.cairn.engine.replicated.WriteOutcome;
import dev.cairn.multiraft.transport.grpc.RaftReceiver;
import dev.cairn.server.region.RangeDestroyer;
import dev.cairn.server.region.RegionSplitter;
import dev.cairn.store.Store;
import dev.cairn.store.message.SplitOutcome;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import kvproto.raft_serverpb.Done;
import kvproto.raft_serverpb.RaftMessage;
import kvproto.raft_serverpb.SnapshotChunk;
import kvproto.tikvpb.BatchRaftMessage;
import org.jspecify.annotations.Nullable;

/// Forwards requests to the store once it has started. The gRPC port opens first, because PD must
/// be given its address. Until [#open], client requests get a retryable error and Raft streams get
/// UNAVAILABLE. The format level is not known until then either, so handlers call [#redirect]
/// before they check it.
///
/// Thread-safe.
public final class StartupGate
    implements ReplicatedKv, RegionSplitter, RangeDestroyer, RaftInbound {
  private static final long STARTING_BACKOFF_MILLIS = 200;

  private record Target(Store store, RaftReceiver receiver) {}

  private volatile @Nullable Target target;

  /// Forwards all further requests to `store` and `receiver`.
  public void open(Store store, RaftReceiver receiver) {
    target = new Target(store, receiver);
  }

  /// The store; null until it has started.
  public @Nullable Store store() {
    var current = target;
    return current == null ? null : current.store;
  }

  @Override
  public void write(RegionContext context, WriteCommand command, WriteListener done) {
    var current = target;
    if (current == null) {
      done.accept(new WriteOutcome.Refused(notLeader(context)));
    } else {
      current.store.write(context, command, done);
    }
  }

  @Override
  public long entryBytesMax() {
    var current = target;
    return current == null ? Long.MAX_VALUE : current.store.entryBytesMax();
  }

  @Override
  public boolean ingestsFiles() {
    var current = target;
    return current != null && current.store.ingestsFiles();
  }

  @Override
  public void ingest(RegionContext context, List<Mutation.Put> pairs, WriteListener done) {
    var current = target;
    if (current == null) {
      done.accept(new WriteOutcome.Refused(notLeader(context)));
    } else {
      current.store.ingest(context, pairs, done);
    }
  }

  @Override
  public void read(RegionContext context, Consumer<ReadOutcome> ready) {
    var current = target;
    if (current == null) {
      ready.accept(new ReadOutcome.Refused(notLeader(context)));
    } else {
      current.store.read(context, ready);
    }
  }

  @Override
  public @Nullable RegionError redirect(long region) {
    var current = target;
    return current == null
        ? new RegionError.NotLeader(region, null)
        : current.store.redirect(region);
  }

  @Override
  public void split(RegionContext context, List<Key> keys, Consumer<SplitOutcome> done) {
    var current = target;
    if (current == null) {
      done.accept(new SplitOutcome.Refused(startingError()));
    } else {
      current.store.split(context, keys, done);
    }
  }

  @Override
  public void destroyRange(KeyRange range, Consumer<@Nullable RegionError> done) {
    var current = target;
    if (current == null) {
      done.accept(startingError());
    } else {
      current.store.destroyRange(range, done);
    }
  }

  /// NotLeader makes clients try other peers and retry.
  private static RegionError notLeader(RegionContext context) {
    return new RegionError.NotLeader(context.region(), null);
  }

  private static RegionError startingError() {
    return new RegionError.ServerBusy("the store is starting", STARTING_BACKOFF_MILLIS);
  }

  @Override
  public StreamObserver<RaftMessage> raft(StreamObserver<Done> done) {
    return stream(done, receiver -> receiver.raft(done));
  }

  @Override
  public StreamObserver<BatchRaftMessage> batchRaft(StreamObserver<Done> done) {
    return stream(done, receiver -> receiver.batchRaft(done));
  }

  @Override
  public StreamObserver<SnapshotChunk> snapshot(StreamObserver<Done> done) {
    return stream(done, receiver -> receiver.snapshot(done));
  }

  private <T> StreamObserver<T> stream(
      StreamObserver<Done> done, Function<RaftReceiver, StreamObserver<T>> opener) {
    var current = target;
    if (current != null) {
      return opener.apply(current.receiver);
    }
    done.onError(Status.UNAVAILABLE.withDescription("the store is starting").asRuntimeException());
    return new Ignored<>();
  }

  /// Discards what still arrives on a rejected stream.
  private static final class Ignored<T> implements StreamObserver<T> {
    @Override
    public void onNext(T message) {}

    @Override
    public void onError(Throwable thrown) {}

    @Override
    public void onCompleted() {}
  }
}
