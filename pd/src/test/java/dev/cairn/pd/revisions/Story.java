package dev.cairn.pd.revisions;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.cairn.base.env.Dice;
import dev.cairn.base.error.CairnException;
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
final class Story {
  /// All keys.
  static final ByteString ALL = ByteString.copyFrom(new byte[1]);

  final LateMetaStore meta = new LateMetaStore();
  final List<CairnException> failures = new ArrayList<>();
  private HandLoop loop = new HandLoop();
  private Revisions revisions = lead();

  /// Captures the outcome of one request.
  static final class Outcome<T> implements Reply<T> {
    private @Nullable T answer;
    private @Nullable Refusal refusal;

    @Override
    public void answer(T message) {
      assertThat(isThere()).as("already completed").isFalse();
      answer = message;
    }

    @Override
    public void refuse(Refusal why) {
      assertThat(isThere()).as("already completed").isFalse();
      refusal = why;
    }

    boolean isThere() {
      return answer != null || refusal != null;
    }

    @Nullable Refusal refusal() {
      return refusal;
    }

    T message() {
      var there = answer;
      if (there == null) {
        throw new AssertionError("expected a response, but got " + refusal);
      }
      return there;
    }
  }

  Revisions revisions() {
    return revisions;
  }

  HandLoop loop() {
    return loop;
  }

  /// Replaces the store with a new leader's, loaded from the durable state only.
  void changeLeader() {
    revisions.close();
    loop.run();
    loop = new HandLoop();
    revisions = lead();
  }

  private Revisions lead() {
    var random = new Random(7);
    var dice =
        new Dice() {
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
    var around = new Revisions.Surroundings(loop.clock(), dice, loop, header, () -> true);
    return new Revisions(meta, around, failures::add);
  }

  <T> Outcome<T> ask(Consumer<Reply<T>> question) {
    var outcome = new Outcome<T>();
    question.accept(outcome);
    loop.run();
    return outcome;
  }

  Outcome<PutResponse> put(PutRequest.Builder request) {
    return ask(reply -> revisions.put(request.build(), reply));
  }

  /// Puts a key and returns the revision.
  long put(String key, String value) {
    return put(putting(key, value)).message().getHeader().getRevision();
  }

  Outcome<RangeResponse> range(RangeRequest.Builder request) {
    return ask(reply -> revisions.range(request.build(), reply));
  }

  /// The key-value, or null.
  @Nullable KeyValue get(String key) {
    var found = range(RangeRequest.newBuilder().setKey(bytes(key))).message();
    return found.getKvsCount() == 0 ? null : found.getKvs(0);
  }

  /// All keys at a revision, as `key=value`.
  List<String> allAt(long revision) {
    return range(everything().setRevision(revision)).message().getKvsList().stream()
        .map(Story::text)
        .toList();
  }

  Outcome<DeleteRangeResponse> delete(DeleteRangeRequest.Builder request) {
    return ask(reply -> revisions.deleteRange(request.build(), reply));
  }

  Outcome<TxnResponse> txn(TxnRequest.Builder request) {
    return ask(reply -> revisions.txn(request.build(), reply));
  }

  @Nullable Refusal compact(long revision) {
    var request = CompactionRequest.newBuilder().setRevision(revision).build();
    return this.<kvproto.etcdserverpb.CompactionResponse>ask(
            reply -> revisions.compact(request, reply))
        .refusal();
  }

  /// Grants a lease and returns its id.
  long grant(long seconds) {
    var request = LeaseGrantRequest.newBuilder().setTTL(seconds).build();
    return this.<kvproto.etcdserverpb.LeaseGrantResponse>ask(
            reply -> revisions.grant(request, reply))
        .message()
        .getID();
  }

  @Nullable Refusal revoke(long lease) {
    var request = LeaseRevokeRequest.newBuilder().setID(lease).build();
    return this.<kvproto.etcdserverpb.LeaseRevokeResponse>ask(
            reply -> revisions.revoke(request, reply))
        .refusal();
  }

  /// Renews the lease and returns its TTL in seconds.
  long keepAlive(long lease) {
    var request = LeaseKeepAliveRequest.newBuilder().setID(lease).build();
    return this.<kvproto.etcdserverpb.LeaseKeepAliveResponse>ask(
            reply -> revisions.keepAlive(request, reply))
        .message()
        .getTTL();
  }

  LeaseTimeToLiveResponse timeToLive(long lease) {
    var request = LeaseTimeToLiveRequest.newBuilder().setID(lease).setKeys(true).build();
    return this.<LeaseTimeToLiveResponse>ask(reply -> revisions.timeToLive(request, reply))
        .message();
  }

  /// Opens a stream with one watch.
  Spectator watch(WatchCreateRequest.Builder request) {
    var spectator = new Spectator(this);
    spectator.ask(WatchRequest.newBuilder().setCreateRequest(request));
    return spectator;
  }

  static PutRequest.Builder putting(String key, String value) {
    return PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value));
  }

  static RequestOp.Builder step(PutRequest.Builder put) {
    return RequestOp.newBuilder().setRequestPut(put);
  }

  static RequestOp.Builder step(DeleteRangeRequest.Builder deletion) {
    return RequestOp.newBuilder().setRequestDeleteRange(deletion);
  }

  static RequestOp.Builder step(RangeRequest.Builder range) {
    return RequestOp.newBuilder().setRequestRange(range);
  }

  static RequestOp.Builder step(TxnRequest.Builder txn) {
    return RequestOp.newBuilder().setRequestTxn(txn);
  }

  static DeleteRangeRequest.Builder deleting(String key) {
    return DeleteRangeRequest.newBuilder().setKey(bytes(key));
  }

  static DeleteRangeRequest.Builder deletingAll() {
    return DeleteRangeRequest.newBuilder().setKey(ALL).setRangeEnd(ALL);
  }

  static RangeRequest.Builder everything() {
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
