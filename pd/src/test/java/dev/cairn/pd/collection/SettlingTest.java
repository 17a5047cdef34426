package dev.cairn.pd.collection;

import static dev.cairn.pd.collection.SmallCluster.lock;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.KeyRange;
import java.io.IOException;
import kvproto.kvrpcpb.LockInfo;
import kvproto.kvrpcpb.Op;
import org.junit.jupiter.api.Test;

/// Timestamps are given by their physical part, in milliseconds.
final class SettlingTest {
  private static final long TTL = 3_000;

  private final SmallCluster cluster = new SmallCluster("h", "p");

  private static long at(long millis) {
    return millis << 18;
  }

  private Settling settle(long untilMillis) throws IOException {
    var settling =
        new Settling(cluster, () -> at(1_000_000), at(untilMillis), KeyRange.ALL, _ -> true);
    assertThat(settling.walk(100, () -> true)).isTrue();
    return settling;
  }

  @Test
  void aLockWhosePrimaryIsCommittedBecomesAVersion() throws IOException {
    cluster.put("x", lock("a", at(500), TTL));
    cluster.decide(at(500), at(600));
    assertThat(settle(900_000).settled()).isEqualTo(at(900_000));
    assertThat(cluster.resolved()).containsExactly("x@" + at(600));
  }

  @Test
  void aTransactionThatNobodyKeepsAliveIsRolledBackEverywhere() throws IOException {
    cluster.put("k", lock("x", at(500), TTL));
    cluster.put("x", lock("x", at(500), TTL));
    settle(900_000);
    assertThat(cluster.resolved()).containsExactly("k@0");
    assertThat(cluster.locked()).isEmpty();
  }

  @Test
  void nothingIsSettledFromTheBeginningOfATransactionThatIsKeptAlive() throws IOException {
    cluster.put("a", lock("a", at(500), 999_999_000));
    cluster.put("x", lock("a", at(500), TTL));
    assertThat(settle(900_000).settled()).isEqualTo(at(500) - 1);
    assertThat(cluster.locked()).containsExactly("a", "x");
  }

  @Test
  void transactionsThatBeganLaterAreLeftAlone() throws IOException {
    cluster.put("a", lock("a", at(900_001), 0));
    assertThat(settle(900_000).settled()).isEqualTo(at(900_000));
    assertThat(cluster.locked()).containsExactly("a");
  }

  @Test
  void anAsynchronousCommitThatHasAllItsLocksIsCommittedAtTheLatestOfTheirTimes()
      throws IOException {
    cluster.put("a", async(at(510)).addSecondaries(key("k")).addSecondaries(key("x")));
    cluster.put("k", async(at(530)));
    cluster.put("x", async(at(520)));
    settle(900_000);
    assertThat(cluster.resolved()).containsExactly("a@" + at(530), "k@" + at(530), "x@" + at(530));
  }

  @Test
  void anAsynchronousCommitThatLacksALockIsRolledBack() throws IOException {
    cluster.put("a", async(at(510)).addSecondaries(key("k")).addSecondaries(key("x")));
    cluster.put("k", async(at(530)));
    settle(900_000);
    assertThat(cluster.resolved()).containsExactly("a@0", "k@0");
  }

  @Test
  void anAsynchronousCommitThatWentBackToTheOrdinaryWayIsDecidedByItsPrimary() throws IOException {
    cluster.put("a", async(at(510)).addSecondaries(key("k")));
    cluster.put("k", lock("a", at(500), TTL));
    settle(900_000);
    assertThat(cluster.resolved()).containsExactly("k@0");
    assertThat(cluster.locked()).isEmpty();
  }

  @Test
  void pessimisticLocksSayNothingOfThePast() throws IOException {
    cluster.put("a", lock("a", at(500), 999_999_000).setLockType(Op.PessimisticLock));
    assertThat(settle(900_000).settled()).isEqualTo(at(900_000));
    assertThat(cluster.locked()).containsExactly("a");
  }

  @Test
  void manyLocksOfARegionAreTakenPieceByPiece() throws IOException {
    for (int i = 0; i < 1_000; i++) {
      var key = "b%04d".formatted(i);
      cluster.put(key, lock(key, at(i + 1), i < 600 ? 999_999_000 : TTL));
    }
    assertThat(settle(900_000).settled()).isEqualTo(at(1) - 1);
    assertThat(cluster.locked()).hasSize(600);
  }

  @Test
  void theWalkGoesOnWithTheRegionThatDidNotAnswer() throws IOException {
    cluster.silence("k");
    var settling = new Settling(cluster, () -> at(1_000_000), at(900_000), KeyRange.ALL, _ -> true);
    assertThatThrownBy(() -> settling.walk(100, () -> true)).isInstanceOf(IOException.class);
    assertThat(cluster.scans()).isEqualTo(1);
    cluster.silence("");
    assertThat(settling.walk(100, () -> true)).isTrue();
    assertThat(cluster.scans()).isEqualTo(3);
  }

  private static ByteString key(String key) {
    return ByteString.copyFromUtf8(key);
  }

  private static LockInfo.Builder async(long minCommitTs) {
    return lock("a", at(500), TTL).setUseAsyncCommit(true).setMinCommitTs(minCommitTs);
  }
}
