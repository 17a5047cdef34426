package dev.cairn.sim.workload;

import com.google.protobuf.ByteString;
import dev.cairn.pd.revisions.EtcdError;
import dev.cairn.sim.check.LeaseCheck.Ending;
import dev.cairn.sim.workload.EtcdSession.Heard;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import kvproto.etcdserverpb.LeaseGrantRequest;
import kvproto.etcdserverpb.LeaseGrantResponse;
import kvproto.etcdserverpb.LeaseKeepAliveRequest;
import kvproto.etcdserverpb.LeaseKeepAliveResponse;
import kvproto.etcdserverpb.PutRequest;
import kvproto.etcdserverpb.PutResponse;
import kvproto.etcdserverpb.RangeRequest;
import kvproto.etcdserverpb.RangeResponse;
import org.jspecify.annotations.Nullable;

/// The etcd lease workload. It repeatedly grants a lease, attaches a key, renews the lease for a
/// while, and waits for the key to expire.
final class EtcdLeases implements Workload {
  private static final int TTL_MIN = 2;
  private static final int TTL_MAX = 5;
  private static final int RENEWALS_MAX = 5;
  private static final long LOOK_NANOS = 300_000_000L;

  /// After healing, a lease that is not renewed must expire within this time.
  private static final long ENDING_NANOS = 30_000_000_000L;

  private final Client client;
  private final EtcdSession session;
  private final EtcdEvidence evidence;
  private int leases;

  EtcdLeases(Client client, EtcdEvidence evidence) {
    this.client = client;
    this.session = new EtcdSession(client);
    this.evidence = evidence;
  }

  @Override
  public void run() {
    while (!client.until().isOver()) {
      var lease = grant();
      if (lease != null && lease.put()) {
        lease.keepAlive();
        lease.awaitEnd();
      }
      client.think();
    }
  }

  private @Nullable Lease grant() {
    var asked = clocks();
    var request = LeaseGrantRequest.newBuilder().setTTL(client.chance().between(TTL_MIN, TTL_MAX));
    Heard<LeaseGrantResponse> heard =
        session.ask((revisions, reply) -> revisions.grant(request.build(), reply));
    return heard instanceof Heard.Answered<LeaseGrantResponse>(var granted)
        ? new Lease(granted, asked)
        : null;
  }

  /// Reads every member's clock, because the lease expires by that of the current leader.
  private List<Long> clocks() {
    return client.cluster().pd().members().stream()
        .map(member -> member.machine().monotonicNanos())
        .toList();
  }

  private final class Lease {
    private final long id;
    private final long ttl;
    private final ByteString key;
    private List<Long> renewed;

    Lease(LeaseGrantResponse granted, List<Long> asked) {
      this.id = granted.getID();
      this.ttl = granted.getTTL();
      this.key = ByteString.copyFromUtf8("lease/%d-%d".formatted(client.number(), leases++));
      this.renewed = asked;
    }

    /// Returns whether the key was certainly written.
    boolean put() {
      var request = PutRequest.newBuilder().setKey(key).setLease(id).build();
      Heard<PutResponse> heard = session.ask((revisions, reply) -> revisions.put(request, reply));
      if (heard instanceof Heard.Refused<PutResponse>(var why)
          && why == EtcdError.LEASE_NOT_FOUND) {
        ended(true);
      }
      return heard instanceof Heard.Answered<PutResponse>;
    }

    void keepAlive() {
      var request = LeaseKeepAliveRequest.newBuilder().setID(id).build();
      for (int i = client.chance().nextInt(RENEWALS_MAX); i > 0; i--) {
        pause(client.chance().between(1, TimeUnit.SECONDS.toNanos(ttl)));
        var asked = clocks();
        Heard<LeaseKeepAliveResponse> heard =
            session.ask((revisions, reply) -> revisions.keepAlive(request, reply));
        if (heard instanceof Heard.Answered<LeaseKeepAliveResponse>(var answer)) {
          if (answer.getTTL() == 0) {
            return;
          }
          renewed = asked;
        }
      }
    }

    void awaitEnd() {
      var request = RangeRequest.newBuilder().setKey(key).build();
      long mended = 0;
      while (mended < ENDING_NANOS) {
        Heard<RangeResponse> heard =
            session.ask((revisions, reply) -> revisions.range(request, reply));
        if (heard instanceof Heard.Answered<RangeResponse>(var answer) && answer.getCount() == 0) {
          ended(true);
          return;
        }
        pause(LOOK_NANOS);
        mended += client.until().isOver() ? LOOK_NANOS : 0;
      }
      ended(false);
    }

    private void pause(long nanos) {
      client.cluster().world().fiber().pause(nanos);
    }

    private void ended(boolean gone) {
      var now = clocks();
      long since =
          IntStream.range(0, now.size())
              .mapToLong(member -> now.get(member) - renewed.get(member))
              .max()
              .orElseThrow();
      evidence.add(new Ending(client.number(), id, TimeUnit.SECONDS.toNanos(ttl), since, gone));
    }
  }
}
