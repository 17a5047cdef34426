package dev.cairn.store.peer;

import dev.cairn.base.config.Settings;
import dev.cairn.base.env.Clock;
import dev.cairn.base.env.Loops;
import dev.cairn.engine.Engine;
import dev.cairn.engine.raftlog.RaftLog;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.multiraft.MultiRaft;
import dev.cairn.multiraft.transport.Transport;
import dev.cairn.store.config.RaftstoreSettings;
import dev.cairn.store.disk.DiskUsageTracker;
import dev.cairn.store.health.StoreHealth;
import dev.cairn.store.message.ApplyResult;
import dev.cairn.store.message.PeerMessage;
import dev.cairn.store.pd.PdGateway;
import dev.cairn.store.region.LocalPeerState;
import dev.cairn.store.region.LocalStateStorage;
import dev.cairn.store.region.StoreSafePoints;
import dev.cairn.store.replication.SemiSync;
import dev.cairn.store.tracking.WriteTrackers;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The store-wide services that peers use. All are thread-safe.
///
/// @param store the store's id
/// @param multiRaft delivers messages to the peers of this store
/// @param regions the published state of those peers
/// @param readPool serves reads that had to wait
/// @param preAdminHook persists in-memory state before a split or a merge
/// @param health the disk health of this store and the others
public record PeerServices(
    long store,
    Settings settings,
    Clock clock,
    Engine engine,
    RaftLog log,
    Transport transport,
    PdGateway pd,
    MultiRaft<PeerMessage, ApplyResult> multiRaft,
    RegionMap regions,
    DiskUsageTracker disk,
    Loops.Pool readPool,
    PreAdminHook preAdminHook,
    StoreSafePoints safePoints,
    StoreHealth health,
    SemiSync semiSync,
    WriteTrackers writeTrackers) {
  /// The back-off that a ServerIsBusy error suggests to the client.
  public static final long BUSY_BACKOFF_MILLIS = 50;

  private static final RegionError MAILBOX_FULL =
      new RegionError.ServerBusy("too many pending requests for this region", BUSY_BACKOFF_MILLIS);

  /// How long other stores may take to apply a split that the leader's store has applied.
  public static final int SPLIT_WAIT_TICKS = 8;

  /// How many entries a peer may lack when its Region becomes the source of a merge.
  public static final int MERGE_TAIL_ENTRIES_MAX = 1024;

  /// The same in bytes. All stores must agree on both, because followers keep that much of the log.
  public static final long MERGE_TAIL_BYTES_MAX = 4L << 20;

  /// The `[raftstore]` table in effect now.
  public RaftstoreSettings raftstore() {
    return settings.get(RaftstoreSettings.class);
  }

  /// The size of the largest log entry that this store may propose.
  public long entryBytesMax() {
    return Math.min(raftstore().raftEntryMaxSize().bytes(), pd.entryBytesMax());
  }

  /// Queues a client's request for a peer. Returns ServerIsBusy if that fails, otherwise null.
  public @Nullable RegionError submit(long region, PeerMessage request) {
    return multiRaft.trySend(region, request) ? null : MAILBOX_FULL;
  }

  /// The same for a write that shares its log entry with others; see [MultiRaft#trySendPaced].
  public @Nullable RegionError submitPaced(long region, PeerMessage write) {
    return multiRaft.trySendPaced(region, write) ? null : MAILBOX_FULL;
  }

  /// The applied state of a Region's peer on this store, which may be a tombstone. Reads the
  /// engine.
  public Optional<LocalPeerState> localState(long region) {
    return LocalStateStorage.peer(engine, region);
  }
}
