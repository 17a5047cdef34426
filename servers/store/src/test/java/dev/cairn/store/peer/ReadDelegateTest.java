package dev.cairn.store.peer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.memory.MemoryEngine;
import dev.cairn.engine.memory.MemoryOptions;
import dev.cairn.engine.replicated.Epoch;
import dev.cairn.engine.replicated.GcSafePoints;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.engine.replicated.ReadOutcome;
import dev.cairn.engine.replicated.Region;
import dev.cairn.engine.replicated.RegionContext;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.multiraft.group.Lease;
import dev.cairn.store.region.DataKeys;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class ReadDelegateTest {
  private static final Peer SELF = new Peer(2, 12, Peer.Role.VOTER);
  private static final Peer OTHER = new Peer(3, 13, Peer.Role.VOTER);
  private static final long TERM = 9;
  private static final Region REGION =
      new Region(1, new KeyRange(Key.of("b"), Key.of("d")), new Epoch(4, 5), List.of(SELF, OTHER));

  @AutoClose
  private final MemoryEngine engine =
      new MemoryEngine(SystemEnv.create().disk(), MemoryOptions.WITHOUT_WAL);

  private final Lease lease = new Lease(100);
  private long applied;
  private final ReadDelegate.DataHandle data =
      new ReadDelegate.DataHandle(engine, lease, () -> applied, () -> GcSafePoints.NONE);

  private ReadDelegate serving(boolean isLeader, boolean initialized) {
    return new ReadDelegate(
        REGION,
        new ReadDelegate.PeerRole(SELF, TERM, isLeader ? SELF : OTHER, initialized, 0),
        data);
  }

  private static RegionContext context(long peer, long term, Epoch epoch, boolean anyReplica) {
    return new RegionContext(1, 12, peer, epoch, term, anyReplica);
  }

  /// Tries every combination of errors. Clients rely on the order in which they are checked.
  @Test
  void errorsAreCheckedInOrder() {
    var notLeader = new RegionError.NotLeader(1, OTHER);
    var peerNotMatch = new RegionError.PeerNotMatch(1, 7, 2);
    var notInitialized = new RegionError.NotInitialized(1);
    var stale = new RegionError.StaleCommand();
    var epochNotMatch = new RegionError.EpochNotMatch(List.of(REGION));
    var order = List.of(notLeader, peerNotMatch, notInitialized, stale, epochNotMatch);
    for (int wrong = 0; wrong < 1 << order.size(); wrong++) {
      var delegate = serving((wrong & 1) == 0, (wrong & 4) == 0);
      var context =
          context(
              (wrong & 2) == 0 ? SELF.id() : 7,
              (wrong & 8) == 0 ? TERM : TERM - 2,
              (wrong & 16) == 0 ? REGION.epoch() : new Epoch(4, 4),
              false);
      var expected = wrong == 0 ? null : order.get(Integer.numberOfTrailingZeros(wrong));
      assertThat(delegate.validate(context)).as("wrong: " + wrong).isEqualTo(expected);
    }
  }

  @Test
  void aFollowerServesReplicaReads() {
    var follower = serving(false, true);
    assertThat(follower.validate(context(SELF.id(), TERM, REGION.epoch(), true))).isNull();
    assertThat(follower.validate(context(SELF.id(), TERM, new Epoch(4, 6), true)))
        .isInstanceOf(RegionError.EpochNotMatch.class);
  }

  @Test
  void aFormerLeaderRejectsALeaderRead() {
    var context = context(SELF.id(), TERM, REGION.epoch(), false);
    var leader = serving(true, true);
    assertThat(leader.grant(context)).isEqualTo(new ReadOutcome.Granted(leader));
    assertThat(serving(false, true).grant(context))
        .isEqualTo(new ReadOutcome.Refused(new RegionError.NotLeader(1, OTHER)));
  }

  @Test
  void notLeaderHasNoHintWhenTheLeaderIsUnknown() {
    var delegate =
        new ReadDelegate(REGION, new ReadDelegate.PeerRole(SELF, TERM, null, true, 0), data);
    assertThat(delegate.validate(context(2, 0, REGION.epoch(), false)))
        .isEqualTo(new RegionError.NotLeader(1, null));
  }

  @Test
  void unsetRequestFieldsAreNotChecked() {
    assertThat(serving(true, true).validate(context(0, 0, REGION.epoch(), false))).isNull();
  }

  @Test
  void aTermMayBeOneBehindOrAhead() {
    for (long term : new long[] {TERM - 1, TERM, TERM + 1, TERM + 100}) {
      assertThat(serving(true, true).validate(context(2, term, REGION.epoch(), false))).isNull();
    }
    assertThat(serving(true, true).validate(context(2, TERM - 2, REGION.epoch(), false)))
        .isEqualTo(new RegionError.StaleCommand());
  }

  @Test
  void onlyTheVersionOfTheEpochCountsInBothDirections() {
    var delegate = serving(true, true);
    assertThat(delegate.validate(context(2, TERM, new Epoch(1, 5), false))).isNull();
    assertThat(delegate.validate(context(2, TERM, new Epoch(99, 5), false))).isNull();
    assertThat(delegate.validate(context(2, TERM, new Epoch(4, 6), false)))
        .isEqualTo(new RegionError.EpochNotMatch(List.of(REGION)));
  }

  @Test
  void aFlashbackAllowsOnlyReadsAtEarlierTimestamps() {
    var standing = new ReadDelegate.PeerRole(SELF, TERM, SELF, true, 0);
    var delegate = new ReadDelegate(REGION.inFlashback(20), standing, data);
    var context = context(2, TERM, REGION.epoch(), false);
    var rejection = new RegionError.FlashbackInProgress(1, 20);
    assertThat(delegate.validate(context)).isEqualTo(rejection);
    assertThat(delegate.validate(context.at(19))).isNull();
    assertThat(delegate.validate(context.at(20))).isEqualTo(rejection);
    assertThat(delegate.validate(context.at(-1))).isEqualTo(rejection);
  }

  @Test
  void aKeyOutsideTheRegionIsReported() {
    var delegate = serving(true, true);
    assertThat(delegate.checkKey("b".getBytes(UTF_8))).isNull();
    assertThat(delegate.checkKey("c\u00ff".getBytes(UTF_8))).isNull();
    assertThat(delegate.checkKey("d".getBytes(UTF_8)))
        .isEqualTo(new RegionError.KeyNotInRegion(Key.of("d"), REGION));
    assertThat(delegate.checkKey("a".getBytes(UTF_8)))
        .isEqualTo(new RegionError.KeyNotInRegion(Key.of("a"), REGION));
  }

  @Test
  void aHeldDelegateFailsConfirmationOnceItsDataIsInvalidated() {
    var delegate = serving(true, true);
    assertThat(delegate.confirm()).isNull();
    data.invalidate();
    assertThat(delegate.confirm()).isEqualTo(new RegionError.RegionNotFound(1));
    assertThat(new ReadDelegate.DataHandle(engine, lease, () -> applied, () -> GcSafePoints.NONE))
        .isNotSameAs(data);
  }

  @Test
  void theLeaseIsCheckedOnEveryCall() {
    var delegate = serving(true, true);
    assertThat(delegate.hasValidLease(50)).isFalse();
    lease.renew(10);
    assertThat(delegate.hasValidLease(50)).isTrue();
    lease.expire();
    assertThat(delegate.hasValidLease(50)).isFalse();
  }

  @Test
  void aSnapshotIsStableWhileDirectReadsSeeNewWrites() {
    var delegate = serving(true, true);
    byte[] key = "c".getBytes(UTF_8);
    try (var snapshot = delegate.snapshot();
        var batch = engine.batch()) {
      batch.put(ColumnFamily.DEFAULT, DataKeys.encode(key), key);
      engine.write(batch);
      assertThat(snapshot.get(ColumnFamily.DEFAULT, key)).isNull();
      assertThat(delegate.reads().get(ColumnFamily.DEFAULT, key)).isEqualTo(key);
    }
  }
}
