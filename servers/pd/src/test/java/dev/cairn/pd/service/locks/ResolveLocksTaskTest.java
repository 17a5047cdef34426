package dev.cairn.pd.service.locks;

import static dev.cairn.pd.service.locks.FakeLockResolverClient.lock;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.KeyRange;
import java.io.IOException;
import kvproto.kvrpcpb.LockInfo;
import kvproto.kvrpcpb.Op;
import org.junit.jupiter.api.Test;

/// Timestamps are given by their physical part, in milliseconds.
final class ResolveLocksTaskTest {
  private static final long TTL = 3_000;

  private final FakeLockResolverClient cluster = new FakeLockResolverClient("h", "p");

  private static long at(long millis) {
    return millis << 18;
  }

  private ResolveLocksTask resolveLocks(long untilMillis) throws IOException {
    var settling =
        new ResolveLocksTask(
            cluster, () -> at(1_000_000), at(untilMillis), KeyRange.ALL, _ -> true);
    assertThat(settling.run(100, () -> true)).isTrue();
    return settling;
  }

  @Test
  void aLockWhosePrimaryIsCommittedIsCommitted() throws IOException {
    cluster.put("x", lock("a", at(500), TTL));
    cluster.decide(at(500), at(600));
    assertThat(resolveLocks(900_000).resolvedUpTo()).isEqualTo(at(900_000));
    assertThat(cluster.resolved()).containsExactly("x@" + at(600));
  }

  @Test
  void anExpiredTransactionIsRolledBackInAllRegions() throws IOException {
    cluster.put("k", lock("x", at(500), TTL));
    cluster.put("x", lock("x", at(500), TTL));
    resolveLocks(900_000);
    assertThat(cluster.resolved()).containsExactly("k@0");
    assertThat(cluster.locked()).isEmpty();
  }

  @Test
  void aLiveTransactionLimitsTheResultToBeforeItsStartTs() throws IOException {
    cluster.put("a", lock("a", at(500), 999_999_000));
    cluster.put("x", lock("a", at(500), TTL));
    assertThat(resolveLocks(900_000).resolvedUpTo()).isEqualTo(at(500) - 1);
    assertThat(cluster.locked()).containsExactly("a", "x");
  }

  @Test
  void anUnexpiredLockIsResolvedOnlyIfItsTransactionHasFinished() throws IOException {
    cluster.put("b", lock("committed", at(500), 999_999_000));
    cluster.decide(at(500), at(600));
    cluster.put("c", lock("not prewritten", at(700), 999_999_000));
    assertThat(resolveLocks(900_000).resolvedUpTo()).isEqualTo(at(700) - 1);
    assertThat(cluster.resolved()).containsExactly("b@" + at(600));
  }

  @Test
  void transactionsThatBeganLaterAreLeftAlone() throws IOException {
    cluster.put("a", lock("a", at(900_001), 0));
    assertThat(resolveLocks(900_000).resolvedUpTo()).isEqualTo(at(900_000));
    assertThat(cluster.locked()).containsExactly("a");
  }

  @Test
  void anAsyncCommitWithAllItsLocksCommitsAtTheHighestMinCommitTs() throws IOException {
    cluster.put("a", async(at(510)).addSecondaries(key("k")).addSecondaries(key("x")));
    cluster.put("k", async(at(530)));
    cluster.put("x", async(at(520)));
    resolveLocks(900_000);
    assertThat(cluster.resolved()).containsExactly("a@" + at(530), "k@" + at(530), "x@" + at(530));
  }

  @Test
  void anAsyncCommitThatLacksALockIsRolledBack() throws IOException {
    cluster.put("a", async(at(510)).addSecondaries(key("k")).addSecondaries(key("x")));
    cluster.put("k", async(at(530)));
    resolveLocks(900_000);
    assertThat(cluster.resolved()).containsExactly("a@0", "k@0");
  }

  @Test
  void anAsyncCommitThatFellBackTo2pcIsDecidedByItsPrimary() throws IOException {
    cluster.put("a", async(at(510)).addSecondaries(key("k")));
    cluster.put("k", lock("a", at(500), TTL));
    resolveLocks(900_000);
    assertThat(cluster.resolved()).containsExactly("k@0");
    assertThat(cluster.locked()).isEmpty();
  }

  @Test
  void pessimisticLocksAreIgnored() throws IOException {
    cluster.put("a", lock("a", at(500), 999_999_000).setLockType(Op.PessimisticLock));
    assertThat(resolveLocks(900_000).resolvedUpTo()).isEqualTo(at(900_000));
    assertThat(cluster.locked()).containsExactly("a");
  }

  @Test
  void pessimisticLocksThatGcHasPassedAreRemoved() throws IOException {
    cluster.put("a", lock("a", at(500), 999_999_000).setLockType(Op.PessimisticLock));
    cluster.put("b", lock("b", at(600), 999_999_000).setLockType(Op.PessimisticLock));
    var task =
        new ResolveLocksTask(cluster, () -> at(1_000_000), at(900_000), KeyRange.ALL, _ -> true);
    task.releasePessimisticLocksBefore(at(600));
    assertThat(task.run(100, () -> true)).isTrue();
    assertThat(cluster.locked()).containsExactly("b");
  }

  @Test
  void aPrewrittenHolderOfASharedLockHoldsBackTheSafePoint() throws IOException {
    cluster.put("b", lock("b", at(600), 999_999_000));
    var oldest = lock("a", at(500), 999_999_000).setLockType(Op.PessimisticLock).build();
    var prewritten = lock("b", at(600), 999_999_000).setKey(oldest.getKey()).setLockType(Op.Lock);
    cluster.put(
        "a",
        oldest.toBuilder()
            .setLockType(Op.SharedLock)
            .addSharedLockInfos(oldest)
            .addSharedLockInfos(prewritten));
    assertThat(resolveLocks(900_000).resolvedUpTo()).isEqualTo(at(600) - 1);
  }

  @Test
  void manyLocksInARegionAreScannedInBatches() throws IOException {
    for (int i = 0; i < 1_000; i++) {
      var key = "b%04d".formatted(i);
      cluster.put(key, lock(key, at(i + 1), i < 600 ? 999_999_000 : TTL));
    }
    assertThat(resolveLocks(900_000).resolvedUpTo()).isEqualTo(at(1) - 1);
    assertThat(cluster.locked()).hasSize(600);
  }

  @Test
  void aDeadTransactionCostsOneStatusCheckAndOneResolutionPerRegion() throws IOException {
    for (int i = 0; i < 3_000; i++) {
      cluster.put("bkx".charAt(i % 3) + "" + i, lock("a", at(500), TTL));
    }
    cluster.decide(at(500), at(600));
    resolveLocks(900_000);
    assertThat(cluster.locked()).isEmpty();
    assertThat(cluster.statusChecks()).isEqualTo(1);
    assertThat(cluster.resolutions()).isEqualTo(3);
  }

  @Test
  void theLocksOfALargeLiveTransactionAreSkippedButNotOlderOnesBehindThem() throws IOException {
    cluster.put("a", lock("a", at(500), 999_999_000));
    for (int i = 0; i < 3_000; i++) {
      cluster.put("b" + i, lock("a", at(500), TTL));
    }
    cluster.put("c", lock("dead", at(400), TTL));
    cluster.put("x", lock("dead", at(600), TTL));
    assertThat(resolveLocks(900_000).resolvedUpTo()).isEqualTo(at(500) - 1);
    assertThat(cluster.resolved()).containsExactly("c@0", "x@0");
    assertThat(cluster.scans()).isEqualTo(4);
  }

  @Test
  void theScanResumesAtTheRegionThatDidNotRespond() throws IOException {
    cluster.makeUnresponsive("k");
    var settling =
        new ResolveLocksTask(cluster, () -> at(1_000_000), at(900_000), KeyRange.ALL, _ -> true);
    assertThatThrownBy(() -> settling.run(100, () -> true)).isInstanceOf(IOException.class);
    assertThat(cluster.scans()).isEqualTo(1);
    cluster.makeUnresponsive("");
    assertThat(settling.run(100, () -> true)).isTrue();
    assertThat(cluster.scans()).isEqualTo(3);
  }

  private static ByteString key(String key) {
    return ByteString.copyFromUtf8(key);
  }

  private static LockInfo.Builder async(long minCommitTs) {
    return lock("a", at(500), TTL).setUseAsyncCommit(true).setMinCommitTs(minCommitTs);
  }
}
