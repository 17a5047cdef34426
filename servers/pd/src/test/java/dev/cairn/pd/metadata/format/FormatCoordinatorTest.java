package dev.cairn.pd.metadata.format;

import static dev.cairn.base.format.FormatLevel.LEVEL_1;
import static dev.cairn.base.format.FormatLevel.SUPPORTED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.base.format.ClusterFormat;
import dev.cairn.base.format.FormatLevel;
import dev.cairn.base.format.MarkedDirectory;
import dev.cairn.base.format.MemberFormat;
import dev.cairn.base.testing.ManualClock;
import dev.cairn.pd.cluster.MetapbCodec;
import dev.cairn.pd.cluster.PutStoreResult;
import dev.cairn.pd.cluster.StoreMeta;
import dev.cairn.pd.cluster.StoresInfo;
import dev.cairn.pd.metadata.kv.MapMetaStore;
import dev.cairn.pd.metadata.kv.MetaBatch;
import dev.cairn.pd.metadata.kv.MetaKeys;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class FormatCoordinatorTest {
  private static final MemberFormat OLD = new MemberFormat(LEVEL_1, LEVEL_1);
  private static final MemberFormat UPGRADED = new MemberFormat(SUPPORTED, LEVEL_1);
  private static final MemberFormat MARKED = new MemberFormat(SUPPORTED, SUPPORTED);
  private static final long LEADER = 1;
  private static final long FOLLOWER = 2;

  /// Store ids and member ids are independent and may coincide.
  private static final long STORE = 2;

  private final MapMetaStore meta = new MapMetaStore();
  private final Directory directory = new Directory();
  private final List<ClusterNode> nodes =
      new ArrayList<>(
          List.of(
              new ClusterNode(ClusterNode.Kind.PD, LEADER, "a"),
              new ClusterNode(ClusterNode.Kind.PD, FOLLOWER, "b"),
              new ClusterNode(ClusterNode.Kind.STORE, STORE, "s")));
  private FormatCoordinator formats = newTerm();

  private static final class Directory implements MarkedDirectory {
    private FormatLevel marked = LEVEL_1;

    @Override
    public FormatLevel markedLevel() {
      return marked;
    }

    @Override
    public void mark(FormatLevel level) {
      marked = marked.max(level);
    }
  }

  private FormatCoordinator newTerm() {
    return new FormatCoordinator(meta, () -> nodes, LEADER, directory);
  }

  private void report(@Nullable MemberFormat follower, MemberFormat store) {
    formats.onMemberReport(FOLLOWER, follower);
    formats.onStoreReport(STORE, store);
  }

  private void assertLevels(FormatLevel required, FormatLevel active) {
    formats.tick();
    assertThat(formats.levels()).isEqualTo(new ClusterFormat(required, active));
    assertThat(newTerm().levels()).isEqualTo(formats.levels());
    assertThat(directory.markedLevel()).isEqualTo(required);
  }

  @Test
  void oneOldOrSilentNodeKeepsTheLevel() {
    report(OLD, UPGRADED);
    assertLevels(LEVEL_1, LEVEL_1);
    report(UPGRADED, OLD);
    assertLevels(LEVEL_1, LEVEL_1);
    report(null, UPGRADED);
    assertLevels(LEVEL_1, LEVEL_1);
  }

  @Test
  void aLevelIsActiveOnlyOnceEveryDirectoryIsMarkedAndNeverFalls() {
    report(UPGRADED, UPGRADED);
    assertLevels(SUPPORTED, LEVEL_1);
    report(MARKED, UPGRADED);
    assertLevels(SUPPORTED, LEVEL_1);
    report(UPGRADED, MARKED);
    assertLevels(SUPPORTED, LEVEL_1);
    report(MARKED, MARKED);
    assertLevels(SUPPORTED, SUPPORTED);
    report(OLD, OLD);
    assertLevels(SUPPORTED, SUPPORTED);
  }

  @Test
  void anOldNodeOrAHoldLowersTheTargetButASilentNodeDoesNot() {
    report(OLD, UPGRADED);
    formats.tick();
    assertThat(formats.target()).isEqualTo(LEVEL_1);
    report(null, UPGRADED);
    formats.tick();
    assertThat(formats.target()).isEqualTo(SUPPORTED);
    formats.holdAt(LEVEL_1);
    formats.tick();
    assertThat(formats.target()).isEqualTo(LEVEL_1);
    assertThat(newTerm().target()).isEqualTo(LEVEL_1);
  }

  @Test
  void aStoreThatRegistersBeforeTheBootstrappingOneLearnsTheTarget() {
    nodes.set(1, new ClusterNode(ClusterNode.Kind.STORE, 7, "bootstrapping"));
    formats.admitStore(STORE, UPGRADED, () -> new PutStoreResult.Accepted(List.of()));
    assertThat(formats.levels()).isEqualTo(new ClusterFormat(LEVEL_1, LEVEL_1));
    assertThat(formats.target()).isEqualTo(SUPPORTED);
  }

  @Test
  void aDowngradedStoreWithdrawsItsSupport() {
    report(OLD, UPGRADED);
    formats.admitStore(STORE, OLD, () -> new PutStoreResult.Accepted(List.of()));
    formats.onMemberReport(FOLLOWER, UPGRADED);
    assertLevels(LEVEL_1, LEVEL_1);
  }

  @Test
  void aRejectedRegistrationDoesNotCount() {
    report(UPGRADED, OLD);
    formats.admitStore(STORE, UPGRADED, () -> new PutStoreResult.Invalid("no address"));
    assertLevels(LEVEL_1, LEVEL_1);
  }

  @Test
  void oldNodesAreRefusedAsSoonAsTheLevelIsRequired() {
    report(UPGRADED, UPGRADED);
    assertLevels(SUPPORTED, LEVEL_1);
    assertThatThrownBy(() ->
            formats.admitStore(
                7,
                OLD,
                () -> {
                  throw new AssertionError("registered");
                }))
        .hasMessageContaining("store 7 supports format level 1");
    assertThatThrownBy(() ->
            formats.admitMember(
                "c",
                LEVEL_1,
                () -> {
                  throw new AssertionError("joined");
                }))
        .hasMessageContaining("PD 'c' supports format level 1");
  }

  @Test
  void aHoldSurvivesALeaderChange() {
    formats.holdAt(LEVEL_1);
    formats = newTerm();
    report(UPGRADED, UPGRADED);
    assertLevels(LEVEL_1, LEVEL_1);
    formats.release();
    assertLevels(SUPPORTED, LEVEL_1);
  }

  @Test
  void theLevelNeverExceedsWhatTheLeaderSupports() {
    var newer = new MemberFormat(new FormatLevel(99), LEVEL_1);
    report(newer, newer);
    assertLevels(SUPPORTED, LEVEL_1);
  }

  @Test
  void aClusterWithoutStoresStaysAtLevelOne() {
    nodes.removeLast();
    formats.onMemberReport(FOLLOWER, UPGRADED);
    assertLevels(LEVEL_1, LEVEL_1);
  }

  @Test
  void everyStoreButATombstoneCounts() {
    var described = MetapbCodec.fromProto(kvproto.metapb.Store.newBuilder().setId(STORE).build());
    for (var state : StoreMeta.State.values()) {
      meta.apply(
          new MetaBatch()
              .put(
                  MetaKeys.store(STORE),
                  MetapbCodec.toProto(described.withState(state, false)).toByteArray()));
      var stores = new StoresInfo(meta, new ManualClock(), Duration.ZERO).all();
      assertThat(ClusterNode.of(List.of(), stores))
          .hasSize(state == StoreMeta.State.TOMBSTONE ? 0 : 1);
    }
  }
}
