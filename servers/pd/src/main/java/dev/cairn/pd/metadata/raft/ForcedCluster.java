package dev.cairn.pd.metadata.raft;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.env.Env;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Engine;
import dev.cairn.engine.WriteBatch;
import dev.cairn.engine.memory.MemoryEngine;
import dev.cairn.engine.memory.MemoryOptions;
import dev.cairn.engine.raftlog.RaftLog;
import dev.cairn.multiraft.group.StoredEntries;
import dev.cairn.pd.metadata.kv.EngineView;
import dev.cairn.pd.metadata.kv.MetaBatch;
import dev.cairn.pd.metadata.kv.MetaKeys;
import dev.cairn.pd.metadata.kv.MetaNumberCodec;
import dev.cairn.pd.metadata.kv.MetaView;
import dev.cairn.pd.metadata.kv.RecoveryHooks;
import dev.cairn.pd.metadata.member.Membership;
import dev.cairn.pd.service.etcd.RevisionJump;
import dev.cairn.pd.service.keyspace.KeyspaceManager;
import dev.cairn.pd.service.safepoint.GcStateManager;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.slf4j.LoggerFactory;

/// Turns the storage of one stopped member into that of a new Raft group with only this member, for
/// `--force-new-cluster`. The cluster id and the member id stay. The new group id makes the old
/// members and the new ones ignore each other's Raft messages.
///
/// The whole change is one engine batch, so a crash leaves either the old member or the new one.
/// The new group's log is created from the applied position, as after a snapshot.
///
/// ```
/// family raft      "forced" -> empty; present until the first start without the flag
/// ```
public final class ForcedCluster {
  /// How far the lost leader's timestamps may have been ahead of this member's clock and metadata.
  public static final Duration TIMESTAMP_MARGIN = Duration.ofMinutes(1);

  static final long ID_MARGIN = 1L << 40;

  /// How many etcd revisions the lost members may have had that the metadata lacks.
  public static final long REVISION_MARGIN = 1L << 30;

  /// The ids continue from at least this many per millisecond since 1970, so that forcing another
  /// old member later does not repeat them. They stay below 2^53, which JSON tools can represent.
  public static final long IDS_PER_MILLI = 1000;

  /// The id of the global GC barrier that follows a recovery.
  public static final String HOLD_BARRIER = "pd-recover";

  private static final byte[] FORCED = Key.of("forced").bytes();

  private final Env env;
  private final Engine engine;
  private final RaftLog log;
  private final RecoveryHooks hooks;

  public ForcedCluster(Env env, Engine engine, RaftLog log, RecoveryHooks hooks) {
    this.env = env;
    this.hooks = hooks;
    this.engine = engine;
    this.log = log;
  }

  /// Whether the flag was applied and has been given at every start since.
  public boolean isApplied() {
    return engine.get(ColumnFamily.RAFT, FORCED) != null;
  }

  /// Durably records a start without the flag, after which it can be applied again.
  public void reset() {
    if (isApplied()) {
      try (var batch = engine.batch()) {
        batch.delete(ColumnFamily.RAFT, FORCED);
        engine.write(batch);
      }
      engine.flush();
    }
  }

  /// Applies every entry in the log, committed or not, drops the other members and raises the
  /// counters. Durable on return. Throws [CairnException]: CONFIG_INVALID if the member never
  /// received the cluster's metadata.
  ///
  /// @param peerUrls this member's peer URLs from now on
  /// @param tsoWindow how far ahead of its clock a leader persists the timestamp bound
  public MemberIdentity apply(MemberIdentity old, List<String> peerUrls, Duration tsoWindow) {
    long group = old.group();
    long applied = new ReplicaStorage(engine, log, env.disk()).recover(group).index();
    var changes = new MetaBatch();
    try (var preview = new MemoryEngine(env.disk(), MemoryOptions.WITHOUT_WAL)) {
      try (var batch = preview.batch()) {
        for (var entry : new EngineView(engine).range(KeyRange.ALL, Integer.MAX_VALUE)) {
          batch.put(ColumnFamily.DEFAULT, entry.key().bytes(), entry.value());
        }
        replayLog(group, applied, batch);
        preview.write(batch);
      }
      var meta = new EngineView(preview);
      dropOtherMembers(new Membership(meta, old.self(), () -> 0), group, peerUrls, changes);
      raiseCounters(meta, tsoWindow, changes);
      putHold(changes, env.clock().wallMillis());
    }
    var identity = new MemberIdentity(Math.max(1, env.random().nextLong() >>> 1), old.self());
    long term = Math.max(log.hardState(group).term(), log.lastTerm(group));
    try (var batch = engine.batch()) {
      replayLog(group, applied, batch);
      MetaBatchCodec.apply(ByteBuffer.wrap(MetaBatchCodec.encode(changes)), batch);
      ReplicaStorage.putRestored(batch, new AppliedPosition(log.lastIndex(group) + 1, term + 1));
      identity.put(batch);
      batch.put(ColumnFamily.RAFT, FORCED, new byte[0]);
      engine.write(batch);
    }
    engine.flush();
    return identity;
  }

  private void replayLog(long group, long applied, WriteBatch batch) {
    long end = log.lastIndex(group) + 1;
    if (applied + 1 == end) {
      return;
    }
    for (var entry : log.entries(group, applied + 1, end, Long.MAX_VALUE)) {
      var changes =
          switch (StoredEntries.kind(entry)) {
            case NORMAL -> ByteBuffer.wrap(entry.data());
            case CHANGE -> MemberChangeEntry.decode(entry.data()).changes();
          };
      MetaBatchCodec.apply(changes, batch);
    }
  }

  private static void dropOtherMembers(
      Membership membership, long group, List<String> peerUrls, MetaBatch changes) {
    if (membership.clusterId() == 0) {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID,
          "--force-new-cluster needs a member that has the cluster's metadata, but this one never received it; use another member's data directory, or 'cairn pd-recover'");
    }
    var self = membership.self();
    var addresses = new ArrayList<String>();
    for (var member : membership.allMembers()) {
      if (member.id() != self.id()) {
        changes.delete(MetaKeys.member(member.id())).delete(MetaKeys.learner(member.id()));
        changes.put(MetaKeys.formerMember(member.id()), member.encode());
        member.peerAddress().ifPresent(addresses::add);
      }
    }
    changes.put(MetaKeys.formerGroup(group), String.join(",", addresses).getBytes(UTF_8));
    changes.delete(MetaKeys.learner(self.id())).delete(MetaKeys.formerMember(self.id()));
    changes.put(MetaKeys.member(self.id()), self.withPeerUrls(peerUrls).encode());
  }

  private void raiseCounters(MetaView meta, Duration tsoWindow, MetaBatch changes) {
    long now = env.clock().wallMillis();
    long ids = MetaNumberCodec.read(meta, MetaKeys.ID_BOUND, 1);
    changes.put(MetaKeys.ID_BOUND, Math.max(Math.addExact(ids, ID_MARGIN), now * IDS_PER_MILLI));
    long time = Math.max(now, MetaNumberCodec.read(meta, MetaKeys.TSO_BOUND, 0));
    long bound = time + tsoWindow.plus(TIMESTAMP_MARGIN).toMillis();
    changes.put(MetaKeys.TSO_BOUND, bound);

    hooks.onRecovery(meta, Timestamps.ofMillis(bound), changes);
    KeyspaceManager.skipIds(meta, changes);
    int tokens = RevisionJump.add(meta, REVISION_MARGIN, 0, Set.of(), changes);
    if (tokens > 0) {
      LoggerFactory.getLogger(ForcedCluster.class)
          .atWarn()
          .addKeyValue("tokens", tokens)
          .log(
              "the tokens of the HTTP API are disabled, since a revocation may be lost; see `cairn token enable`");
    }
  }

  /// Stops GC and replica scheduling, as every recovery does; see `recovery.RecoveryHold`.
  public static void putHold(MetaBatch changes, long nowMillis) {
    changes.put(MetaKeys.SCHEDULING_HELD, nowMillis);
    // Safe points never go back, so a barrier at the lowest timestamp stops all of them in place.
    GcStateManager.putGlobalBarrier(changes, HOLD_BARRIER, 1);
  }
}
