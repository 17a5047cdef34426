package dev.cairn.pd.service.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.cairn.base.env.RandomSource;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.testing.ManualLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import kvproto.etcdserverpb.CompactionRequest;
import kvproto.etcdserverpb.Compare;
import kvproto.etcdserverpb.DeleteRangeRequest;
import kvproto.etcdserverpb.DeleteRangeResponse;
import kvproto.etcdserverpb.LeaseGrantRequest;
import kvproto.etcdserverpb.LeaseKeepAliveRequest;
import kvproto.etcdserverpb.LeaseRevokeRequest;
import kvproto.etcdserverpb.LeaseTimeToLiveRequest;
import kvproto.etcdserverpb.LeaseTimeToLiveResponse;
import kvproto.etcdserverpb.PutRequest;
import kvproto.etcdserverpb.PutResponse;
import kvproto.etcdserverpb.RangeRequest;
import kvproto.etcdserverpb.RangeResponse;
import kvproto.etcdserverpb.RequestOp;
import kvproto.etcdserverpb.ResponseHeader;
import kvproto.etcdserverpb.TxnRequest;
import kvproto.etcdserverpb.TxnResponse;
import kvproto.etcdserverpb.WatchCreateRequest;
import kvproto.etcdserverpb.WatchRequest;
import kvproto.mvccpb.KeyValue;
import org.jspecify.annotations.Nullable;

/// An etcd store as its clients see it, across leader changes.
final class EtcdFixture {
  /// All keys.
  static final ByteString ALL = ByteString.copyFrom(new byte[1]);

  static final int SPACE_BYTES = 32 << 20;

  final DelayedMetaStore meta = new DelayedMetaStore();
  final List<CairnException> failures = new ArrayList<>();
  private ManualLoop loop = new ManualLoop();
  private EtcdStore revisions = openStore();

  /// Captures the outcome of one request.
  static final class Outcome<T> implements EtcdCallback<T> {
    private @Nullable T response;
    private @Nullable EtcdError error;

    @Override
    public void onResponse(T message) {
      assertThat(isComplete()).as("already completed").isFalse();
      response = message;
    }

    @Override
    public void sendError(EtcdError why) {
      assertThat(isComplete()).as("already completed").isFalse();
      error = why;
    }

    boolean isComplete() {
      return response != null || error != null;
    }

    @Nullable EtcdError refusal() {
      return error;
    }

    T message() {
      var there = response;
      if (there == null) {
        throw new AssertionError("expected a response, but got " + error);
      }
      return there;
    }
  }

  EtcdStore store() {
    return revisions;
  }

  ManualLoop loop() {
    return loop;
  }

  /// Replaces the store with a new leader's, loaded from the durable state only.
  void changeLeader() {
    revisions.close();
    loop.runReady();
    loop = new ManualLoop();
    revisions = openStore();
  }

  private EtcdStore openStore() {
    var random = new Random(7);
    var source =
        new RandomSource() {
          @Override
          public long nextLong() {
            return random.nextLong();
          }

          @Override
          public int nextInt(int bound) {
            return random.nextInt(bound);
          }
        };
    var header = ResponseHeader.newBuilder().setClusterId(1).setMemberId(2).setRaftTerm(3).build();
    var around =
        new EtcdStore.Dependencies(loop.clock(), source, loop, header, () -> true, SPACE_BYTES);
    return new EtcdStore(meta, around, failures::add);
  }

  <T> Outcome<T> call(Consumer<EtcdCallback<T>> request) {
    var outcome = new Outcome<T>();
    request.accept(outcome);
    loop.runReady();
    return outcome;
  }

  Outcome<PutResponse> put(PutRequest.Builder request) {
    return call(reply -> revisions.put(request.build(), reply));
  }

  /// Puts a key and returns the revision.
  long put(String key, String value) {
    return put(putRequest(key, value)).message().getHeader().getRevision();
  }

  Outcome<RangeResponse> range(RangeRequest.Builder request) {
    return call(reply -> revisions.range(request.build(), reply));
  }

  /// The key-value, or null.
  @Nullable KeyValue get(String key) {
    var found = range(RangeRequest.newBuilder().setKey(bytes(key))).message();
    return found.getKvsCount() == 0 ? null : found.getKvs(0);
  }

  /// All keys at a revision, as `key=value`.
  List<String> allAt(long revision) {
    return range(rangeAll().setRevision(revision)).message().getKvsList().stream()
        .map(EtcdFixture::text)
        .toList();
  }

  Outcome<DeleteRangeResponse> delete(DeleteRangeRequest.Builder request) {
    return call(reply -> revisions.deleteRange(request.build(), reply));
  }

  Outcome<TxnResponse> txn(TxnRequest.Builder request) {
    return call(reply -> revisions.txn(request.build(), reply));
  }

  @Nullable EtcdError compact(long revision) {
    var request = CompactionRequest.newBuilder().setRevision(revision).build();
    return this.<kvproto.etcdserverpb.CompactionResponse>call(
            reply -> revisions.compact(request, reply))
        .refusal();
  }

  /// Grants a lease and returns its id.
  long grant(long seconds) {
    var request = LeaseGrantRequest.newBuilder().setTTL(seconds).build();
    return this.<kvproto.etcdserverpb.LeaseGrantResponse>call(
            reply -> revisions.grant(request, reply))
        .message()
        .getID();
  }

  @Nullable EtcdError revoke(long lease) {
    var request = LeaseRevokeRequest.newBuilder().setID(lease).build();
    return this.<kvproto.etcdserverpb.LeaseRevokeResponse>call(
            reply -> revisions.revoke(request, reply))
        .refusal();
  }

  /// Renews the lease and returns its TTL in seconds.
  long keepAlive(long lease) {
    var request = LeaseKeepAliveRequest.newBuilder().setID(lease).build();
    return this.<kvproto.etcdserverpb.LeaseKeepAliveResponse>call(
            reply -> revisions.keepAlive(request, reply))
        .message()
        .getTTL();
  }

  LeaseTimeToLiveResponse timeToLive(long lease) {
    var request = LeaseTimeToLiveRequest.newBuilder().setID(lease).setKeys(true).build();
    return this.<LeaseTimeToLiveResponse>call(reply -> revisions.timeToLive(request, reply))
        .message();
  }

  /// Opens a stream with one watch.
  RecordingWatchClient watch(WatchCreateRequest.Builder request) {
    var client = new RecordingWatchClient(this);
    client.request(WatchRequest.newBuilder().setCreateRequest(request));
    return client;
  }

  static PutRequest.Builder putRequest(String key, String value) {
    return PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value));
  }

  static RequestOp.Builder op(PutRequest.Builder put) {
    return RequestOp.newBuilder().setRequestPut(put);
  }

  static RequestOp.Builder op(DeleteRangeRequest.Builder deletion) {
    return RequestOp.newBuilder().setRequestDeleteRange(deletion);
  }

  static RequestOp.Builder op(RangeRequest.Builder range) {
    return RequestOp.newBuilder().setRequestRange(range);
  }

  static RequestOp.Builder op(TxnRequest.Builder txn) {
    return RequestOp.newBuilder().setRequestTxn(txn);
  }

  static DeleteRangeRequest.Builder deleteRequest(String key) {
    return DeleteRangeRequest.newBuilder().setKey(bytes(key));
  }

  static DeleteRangeRequest.Builder deleteAllRequest() {
    return DeleteRangeRequest.newBuilder().setKey(ALL).setRangeEnd(ALL);
  }

  static RangeRequest.Builder rangeAll() {
    return RangeRequest.newBuilder().setKey(ALL).setRangeEnd(ALL);
  }

  static Compare.Builder isMissing(String key) {
    return Compare.newBuilder()
        .setKey(bytes(key))
        .setTarget(Compare.CompareTarget.CREATE)
        .setCreateRevision(0);
  }

  static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  static String text(KeyValue pair) {
    return pair.getKey().toStringUtf8() + "=" + pair.getValue().toStringUtf8();
  }
}
