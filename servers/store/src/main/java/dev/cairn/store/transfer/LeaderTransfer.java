package dev.cairn.store.transfer;

import dev.cairn.base.env.Clock;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.engine.replicated.Region;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.multiraft.group.Group;
import dev.cairn.multiraft.group.Lease;
import dev.cairn.multiraft.transport.StoreStatus.Phase;
import dev.cairn.store.confchange.ConfChangeValidator;
import dev.cairn.store.health.StoreHealth;
import dev.cairn.store.message.TransferMessage;
import dev.cairn.store.peer.LocalPeer;
import dev.cairn.store.read.ReadQueue;
import dev.cairn.store.write.WriteQueue;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/// Starts leader transfers: on PD's command, before a shutdown, and away from a degraded disk or a
/// store that is cut off from PD. Nothing here waits for the disk.
///
/// Thread: the peer's poller.
public final class LeaderTransfer {
  private static final long TARGET_LAG_ENTRIES_MAX = 128;
  private static final Duration HUNG_RETRY = Duration.ofMillis(900);

  /// A slow leader still serves between attempts, each of which may block it for seconds.
  private static final Duration SLOW_RETRY = Duration.ofSeconds(5);

  private final LocalPeer local;
  private final WriteQueue writes;
  private final ReadQueue reads;
  private final Group group;
  private final Lease lease;
  private final StoreHealth health;
  private final Clock clock;
  private long evictionTerm;
  private int attempts;
  private long lastAttemptNanos;

  public LeaderTransfer(LocalPeer local, WriteQueue writes, ReadQueue reads) {
    this.local = local;
    this.writes = writes;
    this.reads = reads;
    this.group = local.group();
    this.lease = local.lease();
    this.health = local.services().health();
    this.clock = local.services().clock();
  }

  public void handle(TransferMessage message) {
    switch (message) {
      case TransferMessage.BeforeShutdown _ -> transferBeforeShutdown(local.region());
      case TransferMessage.EvictLeader _ -> onEvictLeader();
      case TransferMessage.PdLost _ -> transferAfterPdLoss();
    }
  }

  private void transferAfterPdLoss() {
    if (!local.isStopped() && group.isLeader()) {
      candidates(local.region(), false, health::isTargetAfterPdLoss).stream()
          .findFirst()
          .ifPresent(this::transfer);
    }
  }

  /// Fails the requests that can safely be retried on the new leader.
  private void onEvictLeader() {
    if (!local.isStopped() && evict(local.region())) {
      writes.rejectUnproposed();
      reads.failAll(new RegionError.StaleCommand());
    }
  }

  /// Transfers to `target`, unless it is stopping, its disk is slow or it is cut off from PD. PD
  /// may not know that yet.
  public void transfer(Peer target) {
    if (target.id() != group.self().id()
        && local.region().peer(target.id()) != null
        && !isStopping(target)
        && !health.isSlower(target.store())
        && !health.isCutOffFromPd(target.store())) {
      begin(target);
    }
  }

  /// Transfers to the best other voter, even a slow one, because this store stops.
  private void transferBeforeShutdown(Region region) {
    if (!group.isLeader() || group.status().transferTarget() != 0) {
      return;
    }
    region.peers().stream()
        .filter(peer -> peer.role() == Peer.Role.VOTER && peer.id() != group.self().id())
        .filter(peer -> !isStopping(peer))
        .min(
            Comparator.comparing((Peer peer) -> health.remotes().current(peer.store()) == null)
                .thenComparing(peer -> health.isSlower(peer.store()))
                .thenComparing(peer -> health.phaseOf(peer.store()))
                .thenComparing(bestFirst()))
        .ifPresent(this::begin);
  }

  private boolean isStopping(Peer peer) {
    return health.phaseOf(peer.store()) == Phase.STOPPING;
  }

  /// Waiting writes go first, because Raft drops proposals during a transfer.
  private void begin(Peer target) {
    writes.propose();
    lease.expire();
    group.transferLeader(target.id());
  }

  /// Tries to move the leadership to a healthier store; returns whether an attempt has started. If
  /// the first one fails on a hung disk, the candidates are told to campaign in turn.
  private boolean evict(Region region) {
    if (evictionTerm != group.term()) {
      evictionTerm = group.term();
      attempts = 0;
    }
    boolean hung = health.state().hung();
    long now = clock.monotonicNanos();
    if (!group.isLeader()
        || (attempts > 0 && now - lastAttemptNanos < (hung ? HUNG_RETRY : SLOW_RETRY).toNanos())) {
      return false;
    }
    var candidates = candidates(region, hung, health::isTransferTarget);
    if (candidates.isEmpty()) {
      return false;
    }
    if (attempts == 0) {
      health.countEviction(group.hasPendingConfChange());
    }
    lease.expire();
    if (hung && attempts > 0) {
      group.forceTransferLeader(candidates.get((attempts - 1) % candidates.size()).id());
    } else {
      group.transferLeader(candidates.get(attempts % candidates.size()).id());
    }
    attempts++;
    lastAttemptNanos = now;
    return true;
  }

  private List<Peer> candidates(Region region, boolean hung, Predicate<Peer> isTarget) {
    var status = group.status();
    long matchMin = hung ? 0 : Math.max(1, status.commit() - TARGET_LAG_ENTRIES_MAX);
    return region.peers().stream()
        .filter(
            peer -> isTarget.test(peer) && ConfChangeValidator.matchIndex(status, peer) >= matchMin)
        .sorted(bestFirst())
        .toList();
  }

  private Comparator<Peer> bestFirst() {
    return Comparator.comparing((Peer peer) -> health.isCutOffFromPd(peer.store()))
        .thenComparing(longestLogFirst());
  }

  /// Ties are broken by a hash, which spreads the leaders over the other stores.
  private Comparator<Peer> longestLogFirst() {
    var status = group.status();
    return Comparator.comparingLong((Peer peer) -> -ConfChangeValidator.matchIndex(status, peer))
        .thenComparingLong(peer -> peer.id() * 0x9E3779B97F4A7C15L);
  }
}
