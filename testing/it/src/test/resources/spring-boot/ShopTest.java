package shop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.cairn.embedded.CairnCluster;
import dev.cairn.embedded.EmbeddedCluster;
import dev.cairn.spring.CairnTransactionManager;
import dev.cairn.spring.CurrentTransaction;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringApplication;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.NoTransactionException;
import org.springframework.transaction.TransactionManager;
import org.springframework.transaction.UnexpectedRollbackException;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

@CairnCluster(stores = 1)
class ShopTest {
  @Test
  void aDatabaseKeepsTheDefaultTransactionManager(EmbeddedCluster cluster) {
    try (var context =
        SpringApplication.run(
            Shop.class,
            "--spring.main.web-application-type=none",
            "--spring.transaction.default-timeout=2m",
            "--cairn.connect-timeout=1m",
            "--cairn.pd=" + cluster.pdAddresses())) {
      assertInstanceOf(JdbcTransactionManager.class, context.getBean(TransactionManager.class));
      var shop = context.getBean(Shop.class);
      assertThrows(NoTransactionException.class, () -> shop.add(1));
      var manager = context.getBean("cairnTransactionManager", CairnTransactionManager.class);
      assertEquals(2L, new TransactionTemplate(manager).<Long>execute(status -> shop.add(2)));
      assertEquals(2, shop.count());
      assertEquals(120, manager.getDefaultTimeout());
      var txn = context.getBean(CurrentTransaction.class);
      var database = context.getBean(TransactionTemplate.class);
      assertThrows(NoTransactionException.class, () -> database.execute(status -> txn.reader()));
    }
  }

  @Test
  void innerTransactionsJoinOrSuspendTheOuterOne(EmbeddedCluster cluster) {
    cluster.splitAt("m");
    var txn = new CurrentTransaction(cluster.client());
    var manager = new CairnTransactionManager(cluster.client());
    var joining = new TransactionTemplate(manager);
    var separate = new TransactionTemplate(manager);
    separate.setPropagationBehavior(TransactionTemplate.PROPAGATION_REQUIRES_NEW);
    assertThrows(
        UnexpectedRollbackException.class,
        () ->
            joining.executeWithoutResult(
                outer -> {
                  separate.executeWithoutResult(inner -> txn.get().put("audit", "kept"));
                  txn.get().put("order", "dropped");
                  joining.executeWithoutResult(inner -> inner.setRollbackOnly());
                }));
    var afterCommit =
        new TransactionSynchronization() {
          @Override
          public void afterCommit() {
            assertEquals("kept", txn.reader().get("audit").orElseThrow());
          }
        };
    joining.executeWithoutResult(
        status -> TransactionSynchronizationManager.registerSynchronization(afterCommit));
    joining.setReadOnly(true);
    assertEquals(
        Map.of("audit", "kept"), joining.execute(status -> txn.reader().batchGet("audit", "order")));
    assertThrows(IllegalTransactionStateException.class, () -> joining.execute(status -> txn.get()));
  }
}
