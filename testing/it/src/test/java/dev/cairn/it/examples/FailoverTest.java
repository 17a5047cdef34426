package dev.cairn.it.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.cairn.client.CairnClient;
import dev.cairn.embedded.CairnCluster;
import dev.cairn.embedded.EmbeddedCluster;
import dev.cairn.examples.BankTransfer;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests application code against faults of a cluster inside this JVM. The faults are repaired
/// after each test.
@CairnCluster
@Tag("full")
final class FailoverTest {
  private BankTransfer bank;

  @BeforeEach
  void openAccounts(CairnClient client) {
    bank = new BankTransfer(client);
    bank.open(0, 100);
    bank.open(1, 0);
  }

  @Test
  void aTransferSurvivesTheLossOfTheLeader(EmbeddedCluster cluster, CairnClient client) {
    cluster.killLeader("account/0");
    assertTransferredOnce("after a kill", client);
  }

  @Test
  void aTransferSurvivesAPartition(EmbeddedCluster cluster, CairnClient client) {
    cluster.partition(cluster.leaderOf("account/0"));
    assertTransferredOnce("during a partition", client);
  }

  @Test
  void aTransferSurvivesAHungDisk(EmbeddedCluster cluster, CairnClient client) {
    cluster.hangDisk(cluster.leaderOf("account/0"));
    assertTransferredOnce("with a hung disk", client);
  }

  private void assertTransferredOnce(String id, CairnClient client) {
    assertTrue(bank.transfer(id, 0, 1, 30));
    assertEquals(Optional.of("30"), client.txn().snapshot().get("account/1"));
    assertEquals(100, bank.total());
  }
}
