package dev.cairn.testkit.cluster;

import static dev.cairn.testkit.cluster.ClusterSetup.addVoter;
import static dev.cairn.testkit.cluster.ClusterSetup.until;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Engine;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.engine.replicated.WriteOutcome;
import dev.cairn.store.inspect.RegionChecksum;
import dev.cairn.store.message.SplitOutcome;
import dev.cairn.store.region.DataKeys;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests that peers compute checksums of their data at the same log index.
final class ChecksumsTest extends StoreClusterFixture {
  @BeforeEach
  void startCluster() throws IOException {
    for (int number = 2; number <= 3; number++) {
      addVoter(cluster, number);
    }
  }

  private WriteOutcome requestChecksum(int number, long region) {
    var done = new CompletableFuture<WriteOutcome>();
    cluster.store(number).computeChecksum(region, done::complete);
    return done.join();
  }

  private List<RegionChecksum> checksumsOn(int number, long region) {
    return cluster.store(number).inspection().checksums(region);
  }

  /// Requests a checksum and returns each store's result, all for the same log index.
  private List<RegionChecksum> checksums(long region) {
    int leader = leader();
    long before = cluster.raftLog(leader).lastIndex(region);
    until(() -> requestChecksum(leader(), region) instanceof WriteOutcome.Applied);
    // It is computed in the background, so the latest one may still be from an earlier request.
    until(() -> checksumsOn(leader, region).stream().anyMatch(one -> one.at().index() > before));
    long index = checksumsOn(leader, region).getLast().at().index();
    var all = new ArrayList<RegionChecksum>();
    for (int number = 1; number <= 3; number++) {
      int store = number;
      until(() -> checksumsOn(store, region).stream().anyMatch(one -> one.at().index() == index));
      checksumsOn(store, region).stream()
          .filter(one -> one.at().index() == index)
          .forEach(all::add);
    }
    return all;
  }

  private long region() {
    return cluster.region().orElseThrow().id();
  }

  @Test
  void replicasAgreeAndTheirCountIsRight() {
    put("a", "1");
    put("b", "22");
    var before = checksums(region());
    assertThat(before).hasSize(3).allMatch(before.getFirst()::equals);
    assertThat(before.getFirst().pairs()).isEqualTo(2);
    assertThat(before.getFirst().bytes()).isEqualTo(5);

    put("b", "23");
    var after = checksums(region());
    assertThat(after).allMatch(after.getFirst()::equals);
    assertThat(after.getFirst().crc64()).isNotEqualTo(before.getFirst().crc64());
    assertThat(after.getFirst().at().index()).isGreaterThan(before.getFirst().at().index());
  }

  @Test
  void aCorruptValueChangesOnlyThatStoresChecksum() {
    put("a", "1");
    put("b", "2");
    int damaged = leader() % 3 + 1;
    // Otherwise an entry that is not yet applied there could overwrite the change.
    checksums(region());
    change(cluster.engine(damaged), "a", "0");
    var sums = checksums(region());
    var odd = sums.remove(damaged - 1);
    assertThat(sums.getFirst()).isEqualTo(sums.getLast()).isNotEqualTo(odd);
    assertThat(odd.pairs()).isEqualTo(2);
  }

  private static void change(Engine engine, String key, String value) {
    try (var batch = engine.batch()) {
      byte[] at = DataKeys.encode(key.getBytes(UTF_8));
      batch.put(ColumnFamily.DEFAULT, at, value.getBytes(UTF_8));
      engine.write(batch);
    }
  }

  @Test
  void onlyTheLeaderOfAnExistingRegionAcceptsTheRequest() {
    int follower = leader() % 3 + 1;
    assertThat(requestChecksum(follower, region()))
        .isInstanceOfSatisfying(
            WriteOutcome.Refused.class,
            refused -> assertThat(refused.error()).isInstanceOf(RegionError.NotLeader.class));
    assertThat(requestChecksum(leader(), 999))
        .isInstanceOfSatisfying(
            WriteOutcome.Refused.class,
            refused -> assertThat(refused.error()).isInstanceOf(RegionError.RegionNotFound.class));
  }

  @Test
  void eachRegionHasItsOwnChecksumAfterASplit() {
    put("a", "1");
    put("m", "2");
    put("z", "3");
    until(() -> cluster.split(leader(), "m") instanceof SplitOutcome.Done);
    until(() -> requestChecksum(leader(), region()) instanceof WriteOutcome.Applied);
    var parts = checksums(region());
    assertThat(parts).allMatch(parts.getFirst()::equals);
    assertThat(parts.getFirst().pairs()).isLessThan(3);
    assertThat(cluster.store(leader()).inspection().regions()).hasSize(2).contains(region());
  }
}
