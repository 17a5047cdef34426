package dev.cairn.sim.workload;

import com.google.protobuf.ByteString;
import dev.cairn.pd.service.etcd.EtcdError;
import dev.cairn.sim.check.EtcdLeaseChecker.Expiry;
import dev.cairn.sim.workload.SimEtcdClient.CallResult;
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
final class EtcdLeaseWorkload implements Workload {
  private static final int TTL_MIN = 2;
  private static final int TTL_MAX = 5;
  private static final int RENEWALS_MAX = 5;
  private static final long POLL_NANOS = 300_000_000L;

  /// After healing, a lease that is not renewed must expire within this time.
  private static final long EXPIRY_TIMEOUT_NANOS = 30_000_000_000L;

  private final Client client;
  private final SimEtcdClient session;
  private final EtcdHistory history;
  private int leases;

  EtcdLeaseWorkload(Client client, EtcdHistory history) {
    this.client = client;
    this.session = new SimEtcdClient(client);
    this.history = history;
  }

  @Override
  public void run() {
    while (!client.control().isStopped()) {
      var lease = grant();
      if (lease != null && lease.put()) {
        lease.keepAlive();
        lease.awaitExpiry();
      }
      client.think();
    }
  }

  private @Nullable Lease grant() {
    var sentAt = clocks();
    var request = LeaseGrantRequest.newBuilder().setTTL(client.random().between(TTL_MIN, TTL_MAX));
    CallResult<LeaseGrantResponse> result =
        session.call((service, reply) -> service.grant(request.build(), reply));
    return result instanceof CallResult.Success<LeaseGrantResponse>(var granted)
        ? new Lease(granted, sentAt)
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
    private List<Long> renewedAt;

    Lease(LeaseGrantResponse granted, List<Long> sentAt) {
      this.id = granted.getID();
      this.ttl = granted.getTTL();
      this.key = ByteString.copyFromUtf8("lease/%d-%d".formatted(client.number(), leases++));
      this.renewedAt = sentAt;
    }

    /// Returns whether the key was certainly written.
    boolean put() {
      var request = PutRequest.newBuilder().setKey(key).setLease(id).build();
      CallResult<PutResponse> result =
          session.call((service, reply) -> service.put(request, reply));
      if (result instanceof CallResult.Rejected<PutResponse>(var reason)
          && reason == EtcdError.LEASE_NOT_FOUND) {
        recordExpiry(true);
      }
      return result instanceof CallResult.Success<PutResponse>;
    }

    void keepAlive() {
      var request = LeaseKeepAliveRequest.newBuilder().setID(id).build();
      for (int i = client.random().nextInt(RENEWALS_MAX); i > 0; i--) {
        pause(client.random().between(1, TimeUnit.SECONDS.toNanos(ttl)));
        var sentAt = clocks();
        CallResult<LeaseKeepAliveResponse> result =
            session.call((service, reply) -> service.keepAlive(request, reply));
        if (result instanceof CallResult.Success<LeaseKeepAliveResponse>(var response)) {
          if (response.getTTL() == 0) {
            return;
          }
          renewedAt = sentAt;
        }
      }
    }

    void awaitExpiry() {
      var request = RangeRequest.newBuilder().setKey(key).build();
      long sinceHealing = 0;
      while (sinceHealing < EXPIRY_TIMEOUT_NANOS) {
        CallResult<RangeResponse> result =
            session.call((service, reply) -> service.range(request, reply));
        if (result instanceof CallResult.Success<RangeResponse>(var response)
            && response.getCount() == 0) {
          recordExpiry(true);
          return;
        }
        pause(POLL_NANOS);
        sinceHealing += client.control().isStopped() ? POLL_NANOS : 0;
      }
      recordExpiry(false);
    }

    private void pause(long nanos) {
      client.cluster().world().fiber().sleep(nanos);
    }

    private void recordExpiry(boolean keyDeleted) {
      var now = clocks();
      long since =
          IntStream.range(0, now.size())
              .mapToLong(member -> now.get(member) - renewedAt.get(member))
              .max()
              .orElseThrow();
      history.add(
          new Expiry(client.number(), id, TimeUnit.SECONDS.toNanos(ttl), since, keyDeleted));
    }
  }
}
