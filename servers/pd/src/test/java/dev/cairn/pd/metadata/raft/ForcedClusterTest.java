package dev.cairn.pd.metadata.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.env.Env;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.engine.memory.MemoryEngine;
import dev.cairn.engine.memory.MemoryOptions;
import dev.cairn.engine.raftlog.LogEntry;
import dev.cairn.engine.raftlog.RaftLog;
import dev.cairn.engine.raftlog.segment.SegmentRaftLog;
import dev.cairn.engine.raftlog.segment.SegmentRaftLogConfig;
import dev.cairn.pd.PdExtensions;
import dev.cairn.pd.metadata.kv.EngineView;
import dev.cairn.pd.metadata.kv.MapMetaStore;
import dev.cairn.pd.metadata.kv.MetaBatch;
import dev.cairn.pd.metadata.kv.MetaKeys;
import dev.cairn.pd.metadata.kv.MetaNumberCodec;
import dev.cairn.pd.metadata.member.Member;
import dev.cairn.pd.service.keyspace.KeyspaceManager;
import dev.cairn.pd.service.safepoint.GcStateManager;
import dev.cairn.raft.membership.MembershipChange;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import kvproto.keyspacepb.KeyspaceMeta;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ForcedClusterTest {
  private static final Duration WINDOW = Duration.ofSeconds(3);

  private final Env env = SystemEnv.create();
  private final MemoryEngine engine = new MemoryEngine(env.disk(), MemoryOptions.WITHOUT_WAL);
  @AutoClose private final RaftLog log;
  private final MemberIdentity old;

  ForcedClusterTest(@TempDir Path dir) {
    log = SegmentRaftLog.open(env.disk(), dir, SegmentRaftLogConfig.defaults());
    var urls = Map.of("a", "http://a:1", "b", "http://b:1", "c", "http://c:1");
    old = new InitialCluster("a", new TreeMap<>(urls)).loadOrBootstrap(engine, log, env.disk());
  }

  /// Appends an entry that is not known to be committed.
  private void append(int kind, byte[] data) {
    var batch = log.batch();
    long index = log.lastIndex(old.group()) + 1;
    batch.append(old.group(), List.of(new LogEntry(index, 6, (byte) kind, data)));
    log.write(batch);
  }

  private MemberIdentity force() {
    return new ForcedCluster(env, engine, log, PdExtensions.RECOVERY)
        .apply(old, List.of("http://a:1"), WINDOW);
  }

  @Test
  void uncommittedEntriesAreKeptAndTheResultSurvivesACrash() {
    long ids = 1L << 52;
    long tomorrow = env.clock().wallMillis() + Duration.ofDays(1).toMillis();
    var changes =
        new MetaBatch()
            .put(MetaKeys.CLUSTER_ID, 7)
            .put(MetaKeys.ID_BOUND, ids)
            .put(MetaKeys.TSO_BOUND, tomorrow);
    append(0, MetaBatchCodec.encode(changes));
    var learner = new Member(9, "d", List.of("http://d:1"));
    var added = MetaBatchCodec.encode(new MetaBatch().put(MetaKeys.learner(9), learner.encode()));
    append(1, MemberChangeEntry.encode(MembershipChange.Kind.ADD_LEARNER, 9, added));

    var identity = force();
    var crashed = engine.crash();

    assertThat(MemberIdentity.read(crashed, "a")).isEqualTo(identity);
    assertThat(identity.group()).isNotEqualTo(old.group());
    var applied = new ReplicaStorage(crashed, log, env.disk()).recover(identity.group());
    assertThat(log.groups()).containsExactly(identity.group());
    assertThat(log.lastIndex(identity.group())).isEqualTo(applied.index());
    var configuration = ReplicaStorage.configuration(crashed);
    assertThat(configuration.isSoleVoter(old.self())).isTrue();
    assertThat(configuration.contains(9)).isFalse();
    var meta = new EngineView(crashed);
    assertThat(meta.get(MetaKeys.formerMember(9))).isNotNull();
    assertThat(MetaNumberCodec.read(meta, MetaKeys.CLUSTER_ID, 0)).isEqualTo(7);
    assertThat(MetaNumberCodec.read(meta, MetaKeys.ID_BOUND, 0))
        .isEqualTo(ids + ForcedCluster.ID_MARGIN);
    assertThat(MetaNumberCodec.read(meta, MetaKeys.TSO_BOUND, 0))
        .isEqualTo(tomorrow + WINDOW.plus(ForcedCluster.TIMESTAMP_MARGIN).toMillis());
  }

  @Test
  void timestampsOfALaggingMemberContinueAheadOfItsClock() {
    var changes = new MetaBatch().put(MetaKeys.CLUSTER_ID, 7).put(MetaKeys.TSO_BOUND, 1000);
    append(0, MetaBatchCodec.encode(changes));
    long before = env.clock().wallMillis();
    force();
    assertThat(MetaNumberCodec.read(new EngineView(engine), MetaKeys.TSO_BOUND, 0))
        .isGreaterThan(before + ForcedCluster.TIMESTAMP_MARGIN.toMillis());
    assertThat(new EngineView(engine).range(MetaKeys.BREAKS, 10))
        .as("the member may have missed a break in history")
        .hasSize(1);
  }

  @Test
  void gcAndReplicaSchedulingStopBecauseBarriersAndRulesMayBeLost() {
    append(0, MetaBatchCodec.encode(new MetaBatch().put(MetaKeys.CLUSTER_ID, 7)));
    force();
    var meta = new EngineView(engine);
    assertThat(meta.get(GcStateManager.globalBarrierKey("pd-recover"))).isNotNull();
    assertThat(meta.get(MetaKeys.SCHEDULING_HELD)).isNotNull();
  }

  @Test
  void aNewKeyspaceSkipsTheIdsThatTheMemberMayHaveMissed() {
    var known = KeyspaceMeta.newBuilder().setId(3).setName("known").build();
    var changes =
        new MetaBatch().put(MetaKeys.CLUSTER_ID, 7).put(MetaKeys.keyspace(3), known.toByteArray());
    append(0, MetaBatchCodec.encode(changes));
    force();

    var forced = new MetaBatch();
    new EngineView(engine)
        .range(KeyRange.ALL, 100)
        .forEach(pair -> forced.put(pair.key(), pair.value()));
    var meta = new MapMetaStore();
    meta.apply(forced);
    assertThat(new KeyspaceManager(meta, env.clock()).create("new", Map.of()).getId())
        .isEqualTo(10_003);
  }

  @Test
  void aMemberThatNeverReceivedTheMetadataIsRefusedAndLeftUnchanged() {
    assertThatThrownBy(this::force).hasMessageContaining("never received it");
    assertThat(MemberIdentity.read(engine, "a")).isEqualTo(old);
  }
}
