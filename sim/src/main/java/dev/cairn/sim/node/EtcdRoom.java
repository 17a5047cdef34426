package dev.cairn.sim.node;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.env.Clock;
import dev.cairn.base.env.Env;
import dev.cairn.base.env.Loop;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.pd.grpc.etcd.EtcdServices;
import dev.cairn.pd.member.Membership;
import dev.cairn.pd.meta.MetaBatch;
import dev.cairn.pd.meta.MetaStore;
import dev.cairn.pd.meta.MetaView;
import dev.cairn.pd.replica.LeaderTerm;
import dev.cairn.pd.revisions.EtcdStore;
import dev.cairn.pd.revisions.WatchSink;
import dev.cairn.pd.revisions.WatchStream;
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
/// @param revisions serves the requests
/// @param loop the thread that it runs on
/// @param forgets whether watches ignore their start revision: [Mutation#WATCH_FORGETS]
public record EtcdRoom(EtcdStore revisions, Loop loop, boolean forgets) {
  private static final int HASTE = 3;

  static EtcdRoom open(
      Env env,
      LeaderTerm tenure,
      Membership membership,
      Mutation mutation,
      Consumer<Throwable> onFatal) {
    var loop = env.loops().open("pd-etcd", onFatal);
    var clock = mutation == Mutation.ETCD_LEASE_SHORT ? new HastyClock(env.clock()) : env.clock();
    var header = EtcdServices.header(membership, tenure.term());
    var around = new EtcdStore.Dependencies(clock, env.dice(), loop, header, tenure::hasLease);
    var meta = mutation == Mutation.ETCD_BEFORE_QUORUM ? new HastyStore(tenure) : tenure;
    boolean forgets = mutation == Mutation.WATCH_FORGETS;
    try {
      return new EtcdRoom(new EtcdStore(meta, around, onFatal::accept), loop, forgets);
    } catch (CairnException e) {
      loop.close();
      throw e;
    }
  }

  /// A read-only service over a follower's state, for [Mutation#ETCD_WITHOUT_LEASE].
  static EtcdRoom ofFollower(Env env, MetaView view, Loop loop) {
    var header = ResponseHeader.getDefaultInstance();
    var around = new EtcdStore.Dependencies(env.clock(), env.dice(), loop, header, () -> true);
    return new EtcdRoom(new EtcdStore(new ReadOnly(view), around, _ -> {}), loop, false);
  }

  /// Opens a stream with one watch.
  public WatchStream watch(WatchSink client, WatchCreateRequest request) {
    var stream = revisions.watch(client);
    var asked = forgets ? request.toBuilder().setStartRevision(0).build() : request;
    stream.request(WatchRequest.newBuilder().setCreateRequest(asked).build(), () -> {});
    return stream;
  }

  void close() {
    revisions.close();
    loop.close();
  }

  private record ReadOnly(MetaView view) implements MetaStore {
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

  private record HastyClock(Clock whole) implements Clock {
    @Override
    public long monotonicNanos() {
      return HASTE * whole.monotonicNanos();
    }

    @Override
    public long wallMillis() {
      return whole.wallMillis();
    }
  }

  /// Acknowledges each batch before it is durable.
  private record HastyStore(MetaStore whole) implements MetaStore {
    @Override
    public byte @Nullable [] get(Key key) {
      return whole.get(key);
    }

    @Override
    public List<Entry> range(KeyRange range, int limit) {
      return whole.range(range, limit);
    }

    @Override
    public void apply(MetaBatch batch) {
      whole.apply(batch);
    }

    @Override
    public CompletionStage<Void> submit(MetaBatch batch) {
      var _ = whole.submit(batch);
      return CompletableFuture.completedFuture(null);
    }
  }
}
