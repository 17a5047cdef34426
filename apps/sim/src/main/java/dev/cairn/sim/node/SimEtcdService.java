package dev.cairn.sim.node;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.env.Clock;
import dev.cairn.base.env.Env;
import dev.cairn.base.env.Loop;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.pd.api.grpc.etcd.EtcdServices;
import dev.cairn.pd.metadata.kv.MetaBatch;
import dev.cairn.pd.metadata.kv.MetaStore;
import dev.cairn.pd.metadata.kv.MetaView;
import dev.cairn.pd.metadata.member.Membership;
import dev.cairn.pd.metadata.raft.LeaderTerm;
import dev.cairn.pd.service.etcd.EtcdQuota;
import dev.cairn.pd.service.etcd.EtcdStore;
import dev.cairn.pd.service.etcd.WatchSink;
import dev.cairn.pd.service.etcd.WatchStream;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import kvproto.etcdserverpb.ResponseHeader;
import kvproto.etcdserverpb.WatchCreateRequest;
import kvproto.etcdserverpb.WatchRequest;
import org.jspecify.annotations.Nullable;

/// PD's etcd service for one leader term, without gRPC.
///
/// @param service serves the requests
/// @param loop the thread that it runs on
/// @param ignoresStartRevision whether watches ignore their start revision: [Mutant#WATCH_FORGETS]
public record SimEtcdService(EtcdStore service, Loop loop, boolean ignoresStartRevision) {
  private static final int CLOCK_SPEEDUP = 3;

  static SimEtcdService open(
      Env env,
      LeaderTerm leaderTerm,
      Membership membership,
      Mutant mutant,
      Consumer<Throwable> onFatal) {
    var loop = env.loops().open("pd-etcd", onFatal);
    var clock = mutant == Mutant.ETCD_LEASE_SHORT ? new FastClock(env.clock()) : env.clock();
    var header = EtcdServices.header(membership, leaderTerm.term());
    var dependencies =
        new EtcdStore.Dependencies(
            clock, env.random(), loop, header, leaderTerm::hasLease, EtcdQuota.SPACE_BYTES_MAX);
    var meta = mutant == Mutant.ETCD_BEFORE_QUORUM ? new EarlyAckMetaStore(leaderTerm) : leaderTerm;
    boolean ignoresStartRevision = mutant == Mutant.WATCH_FORGETS;
    try {
      return new SimEtcdService(
          new EtcdStore(meta, dependencies, onFatal::accept), loop, ignoresStartRevision);
    } catch (CairnException e) {
      loop.close();
      throw e;
    }
  }

  /// A read-only service over a follower's state, for [Mutant#ETCD_WITHOUT_LEASE].
  static SimEtcdService ofFollower(Env env, MetaView view, Loop loop) {
    var header = ResponseHeader.getDefaultInstance();
    var dependencies =
        new EtcdStore.Dependencies(
            env.clock(), env.random(), loop, header, () -> true, EtcdQuota.SPACE_BYTES_MAX);
    return new SimEtcdService(
        new EtcdStore(new ReadOnlyMetaStore(view), dependencies, _ -> {}), loop, false);
  }

  /// Opens a stream with one watch.
  public WatchStream watch(WatchSink client, WatchCreateRequest request) {
    var stream = service.watch(client);
    var effective =
        ignoresStartRevision ? request.toBuilder().setStartRevision(0).build() : request;
    stream.request(WatchRequest.newBuilder().setCreateRequest(effective).build(), () -> {});
    return stream;
  }

  void close() {
    service.close();
    loop.close();
  }

  private record ReadOnlyMetaStore(MetaView view) implements MetaStore {
    @Override
    public byte @Nullable [] get(Key key) {
      return view.get(key);
    }

    @Override
    public List<Entry> range(KeyRange range, int limit) {
      return view.range(range, limit);
    }

    @Override
    public void apply(MetaBatch batch) {
      throw new CairnException(ErrorCode.PD_NOT_LEADING, "a PD follower cannot write");
    }
  }

  private record FastClock(Clock delegate) implements Clock {
    @Override
    public long monotonicNanos() {
      return CLOCK_SPEEDUP * delegate.monotonicNanos();
    }

    @Override
    public long wallMillis() {
      return delegate.wallMillis();
    }
  }

  /// Acknowledges each batch before it is durable.
  private record EarlyAckMetaStore(MetaStore delegate) implements MetaStore {
    @Override
    public byte @Nullable [] get(Key key) {
      return delegate.get(key);
    }

    @Override
    public List<Entry> range(KeyRange range, int limit) {
      return delegate.range(range, limit);
    }

    @Override
    public void apply(MetaBatch batch) {
      delegate.apply(batch);
    }

    @Override
    public CompletionStage<Void> submit(MetaBatch batch) {
      var _ = delegate.submit(batch);
      return CompletableFuture.completedFuture(null);
    }
  }
}
