package dev.cairn.it.etcd;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import kvproto.etcdserverpb.CompactionRequest;
import kvproto.etcdserverpb.Compare;
import kvproto.etcdserverpb.DeleteRangeRequest;
import kvproto.etcdserverpb.KVGrpc;
import kvproto.etcdserverpb.LeaseGrantRequest;
import kvproto.etcdserverpb.LeaseGrpc;
import kvproto.etcdserverpb.LeaseLeasesRequest;
import kvproto.etcdserverpb.LeaseRevokeRequest;
import kvproto.etcdserverpb.LeaseTimeToLiveRequest;
import kvproto.etcdserverpb.PutRequest;
import kvproto.etcdserverpb.RangeRequest;
import kvproto.etcdserverpb.RequestOp;
import kvproto.etcdserverpb.TxnRequest;
import kvproto.etcdserverpb.WatchCreateRequest;

/// Generates valid, unusual and invalid etcd requests from a seed. It uses few keys, values and
/// leases, so that requests interact.
final class EtcdRequestGenerator {
  /// Few enough that Go's unstable sort leaves equal pairs in key order.
  private static final int KEYS = 10;

  private static final int LEASES = 4;
  private static final long LEASE_SECONDS = 10_000;
  private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

  private final SplittableRandom random;
  private final Set<Long> compactions = new HashSet<>();

  /// The latest revision seen; requests use revisions near it.
  private long revision = 1;

  EtcdRequestGenerator(long seed) {
    random = new SplittableRandom(seed);
  }

  void observeRevision(long newest) {
    revision = Math.max(revision, newest);
  }

  /// The next unary request.
  EtcdCall<?, ?> next() {
    int choice = random.nextInt(100);
    if (choice < 30) {
      return new EtcdCall<>(KVGrpc.getPutMethod(), put());
    }
    if (choice < 50) {
      return new EtcdCall<>(KVGrpc.getRangeMethod(), range());
    }
    if (choice < 60) {
      return new EtcdCall<>(KVGrpc.getDeleteRangeMethod(), delete());
    }
    if (choice < 85) {
      var txn = txn(2);
      while (crashesEtcd(txn)) {
        txn = txn(2);
      }
      return new EtcdCall<>(KVGrpc.getTxnMethod(), txn);
    }
    if (choice < 87) {
      long to = revision + 1 - random.nextInt(20);
      compactions.add(to);
      return new EtcdCall<>(
          KVGrpc.getCompactMethod(), CompactionRequest.newBuilder().setRevision(to).build());
    }
    if (choice < 93) {
      long ttl = oneIn(20) ? 9_000_000_001L : oneIn(10) ? 0 : LEASE_SECONDS + random.nextInt(3);
      return new EtcdCall<>(
          LeaseGrpc.getLeaseGrantMethod(),
          LeaseGrantRequest.newBuilder().setID(lease()).setTTL(Math.max(ttl, 1000)).build());
    }
    if (choice < 95) {
      return new EtcdCall<>(
          LeaseGrpc.getLeaseRevokeMethod(), LeaseRevokeRequest.newBuilder().setID(lease()).build());
    }
    if (choice < 99) {
      return new EtcdCall<>(
          LeaseGrpc.getLeaseTimeToLiveMethod(),
          LeaseTimeToLiveRequest.newBuilder().setID(lease()).setKeys(random.nextBoolean()).build());
    }
    return new EtcdCall<>(
        LeaseGrpc.getLeaseLeasesMethod(), LeaseLeasesRequest.getDefaultInstance());
  }

  /// A watch, usually from a past revision, that covers its start key. It never starts at a
  /// compaction revision, because etcd 3.4 omits that revision's deletes and PD does not.
  WatchCreateRequest.Builder watch() {
    long from = oneIn(4) ? 0 : Math.clamp(nearbyRevision(), 1, revision);
    var request =
        WatchCreateRequest.newBuilder()
            .setKey(key())
            .setStartRevision(compactions.contains(from) ? from + 1 : from)
            .setPrevKv(random.nextBoolean());
    if (random.nextBoolean()) {
      request.setRangeEnd(ZERO);
    }
    if (oneIn(3)) {
      request.addFilters(
          random.nextBoolean()
              ? WatchCreateRequest.FilterType.NOPUT
              : WatchCreateRequest.FilterType.NODELETE);
    }
    return request;
  }

  private PutRequest put() {
    var request =
        PutRequest.newBuilder()
            .setKey(oneIn(100) ? ByteString.EMPTY : key())
            .setPrevKv(oneIn(3))
            .setIgnoreValue(oneIn(15))
            .setIgnoreLease(oneIn(15));
    if (!request.getIgnoreValue() || oneIn(5)) {
      request.setValue(value());
    }
    if (oneIn(5)) {
      request.setLease(lease());
    }
    return request.build();
  }

  private RangeRequest range() {
    var request =
        RangeRequest.newBuilder()
            .setKey(oneIn(100) ? ByteString.EMPTY : key())
            .setRangeEnd(end())
            .setLimit(oneIn(3) ? random.nextInt(5) : 0)
            .setRevision(oneIn(2) ? 0 : nearbyRevision())
            .setSerializable(oneIn(3))
            .setKeysOnly(oneIn(5))
            .setCountOnly(oneIn(8));
    if (oneIn(2)) {
      request.setSortOrderValue(random.nextInt(3)).setSortTargetValue(random.nextInt(5));
    }
    if (oneIn(5)) {
      request.setMinModRevision(nearbyRevision());
    }
    if (oneIn(5)) {
      request.setMaxModRevision(nearbyRevision());
    }
    if (oneIn(5)) {
      request.setMinCreateRevision(nearbyRevision());
    }
    if (oneIn(5)) {
      request.setMaxCreateRevision(nearbyRevision());
    }
    return request.build();
  }

  private DeleteRangeRequest delete() {
    return DeleteRangeRequest.newBuilder()
        .setKey(oneIn(100) ? ByteString.EMPTY : key())
        .setRangeEnd(oneIn(2) ? ByteString.EMPTY : end())
        .setPrevKv(random.nextBoolean())
        .build();
  }

  private TxnRequest txn(int depth) {
    var request = TxnRequest.newBuilder();
    IntStream.range(0, random.nextInt(3)).forEach(_ -> request.addCompare(compare()));
    return request.addAllSuccess(steps(depth)).addAllFailure(steps(depth)).build();
  }

  /// etcd 3.4 crashes on a transaction that deletes an unbounded range and then puts a key in it
  /// with `ignore_value` or `ignore_lease`, and crashes again on every restart.
  private static boolean crashesEtcd(TxnRequest txn) {
    var text = txn.toString();
    return text.contains("range_end: \"\\000\"") && text.contains("ignore_");
  }

  private List<RequestOp> steps(int depth) {
    var steps = new ArrayList<RequestOp>();
    for (int i = random.nextInt(4); i > 0; i--) {
      int choice = random.nextInt(depth == 0 ? 9 : 12);
      var step = RequestOp.newBuilder();
      if (choice < 5) {
        step.setRequestPut(put());
      } else if (choice < 7) {
        step.setRequestRange(range());
      } else if (choice < 9) {
        step.setRequestDeleteRange(delete());
      } else {
        step.setRequestTxn(txn(depth - 1));
      }
      steps.add(step.build());
    }
    return steps;
  }

  private Compare compare() {
    var compare =
        Compare.newBuilder()
            .setKey(key())
            .setResultValue(random.nextInt(4))
            .setTargetValue(random.nextInt(5))
            .setRangeEnd(oneIn(3) ? end() : ByteString.EMPTY);
    switch (oneIn(20) ? Compare.CompareTarget.VERSION : compare.getTarget()) {
      case VERSION -> compare.setVersion(random.nextInt(3));
      case CREATE -> compare.setCreateRevision(oneIn(2) ? 0 : nearbyRevision());
      case MOD -> compare.setModRevision(oneIn(2) ? 0 : nearbyRevision());
      case VALUE -> compare.setValue(value());
      case LEASE -> compare.setLease(lease());
      case UNRECOGNIZED -> throw new AssertionError("no such target");
    }
    return compare.build();
  }

  private ByteString key() {
    return ByteString.copyFromUtf8(Character.toString('a' + random.nextInt(KEYS)));
  }

  private ByteString end() {
    return switch (random.nextInt(4)) {
      case 0 -> ByteString.EMPTY;
      case 1 -> ZERO;
      default -> key();
    };
  }

  private ByteString value() {
    return ByteString.copyFromUtf8("v".repeat(random.nextInt(4)));
  }

  private long lease() {
    return 1L + random.nextInt(LEASES);
  }

  /// Near the latest revision, sometimes beyond it, and rarely zero or negative.
  private long nearbyRevision() {
    return oneIn(30) ? -random.nextInt(3) : revision + 2 - random.nextInt(30);
  }

  private boolean oneIn(int times) {
    return random.nextInt(times) == 0;
  }
}
