package dev.cairn.store.lifecycle;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.engine.replicated.Epoch;
import dev.cairn.engine.replicated.Region;
import dev.cairn.multiraft.group.Group;
import dev.cairn.multiraft.group.GroupInbox;
import dev.cairn.multiraft.group.RaftStateMachine;
import dev.cairn.multiraft.transport.PeerRef;
import dev.cairn.store.inspect.RegionChecksumCache;
import dev.cairn.store.message.ApplyResult;
import dev.cairn.store.message.LifecycleMessage;
import dev.cairn.store.message.PeerMessage;
import dev.cairn.store.peer.PeerServices;
import dev.cairn.store.region.ApplyState;
import dev.cairn.store.region.LocalPeerState;
import dev.cairn.store.region.LocalStateStorage;
import dev.cairn.store.region.RaftConfigurationMapper;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;

/// Opens and closes the peers of a store. Thread-safe.

public final class PeerRegistry {
  private final PeerServices services;
  private final RegionChecksumCache checksums;
  private final Factory factory;
  private final ConcurrentHashMap<Long, OpenPeer> peers = new ConcurrentHashMap<>();

  /// The state machine of a peer.
  public interface OpenPeer extends RaftStateMachine<PeerMessage, ApplyResult> {
    /// Fails all pending requests, after the pollers have stopped.
    void onShutdown();
  }

  /// Creates the state machine of a peer that is being opened.
  public interface Factory {
    OpenPeer create(
        Group group,
        GroupInbox<PeerMessage, ApplyResult> inbox,
        LocalPeerState state,
        boolean initialized);
  }

  public PeerRegistry(PeerServices services, RegionChecksumCache checksums, Factory factory) {
    this.services = services;
    this.checksums = checksums;
    this.factory = factory;
  }

  /// Opens a peer whose state and data are in the engine.
  public void openInitialized(LocalPeerState state) {
    var region = state.region();
    var applied = LocalStateStorage.applied(services.engine(), region.id());
    alignLog(region.id(), applied);
    var self = region.peer(state.peerId());
    // A removed peer is opened too: the others may need it until they learn of the removal.
    boolean learner = self == null || self.isLearner();
    var ref = new PeerRef(state.peerId(), services.store(), learner);
    open(
        new Group.Start(region.id(), ref, RaftConfigurationMapper.of(region), applied.index()),
        state,
        true);
    if (region.peers().size() == 1) {
      services.multiRaft().trySend(region.id(), new LifecycleMessage.Campaign());
    }
  }

  /// After a crash, a snapshot may be installed while the log is still the older one. Any other log
  /// without the last applied entry has lost acknowledged entries, and perhaps a vote: continuing
  /// could undo committed writes.
  private void alignLog(long region, ApplyState applied) {
    var log = services.log();
    boolean hasApplied =
        log.truncatedIndex(region) <= applied.index()
            && applied.index() <= log.lastIndex(region)
            && log.term(region, applied.index()) == applied.term();
    if (hasApplied) {
      return;
    }
    if (!LocalStateStorage.restoredAt(services.engine(), region).equals(applied)) {
      throw new CairnException(
          ErrorCode.FILE_CORRUPT,
          "the Raft log of region %d has lost entries: %s was applied, but the log starts after %d and ends at %d"
              .formatted(region, applied, log.truncatedIndex(region), log.lastIndex(region)));
    }
    InitialPeerState.initLog(log, region, applied);
  }

  /// Opens a peer without data, unless the engine knows it or a later one. Returns whether the
  /// Region has an open peer afterwards.
  boolean openUninitialized(long region, PeerRef self) {
    var known = services.localState(region);
    if (services.multiRaft().peerOf(region) != 0) {
      return true;
    }
    if (known.isPresent() && self.id() <= known.get().peerId()) {
      return false;
    }
    var empty = new Region(region, KeyRange.ALL, new Epoch(0, 0), List.of());
    var start = new Group.Start(region, self, RaftConfigurationMapper.of(empty), 0);
    open(start, new LocalPeerState(LocalPeerState.Phase.NORMAL, empty, self.id()), false);
    return true;
  }

  private void open(Group.Start start, LocalPeerState state, boolean initialized) {
    services
        .multiRaft()
        .open(
            start,
            (group, inbox) -> {
              var peer = factory.create(group, inbox, state, initialized);
              peers.put(start.group(), peer);
              return peer;
            });
  }

  /// Closes a stopped peer.
  public void close(long region) {
    services.multiRaft().closeGroup(region);
    peers.remove(region);
    checksums.remove(region);
  }

  /// Fails the pending requests of all peers. Call it after the pollers have stopped.
  public void shutdown() {
    peers.values().forEach(OpenPeer::onShutdown);
  }
}
