package dev.cairn.examples;

import dev.cairn.client.CairnClient;
import dev.cairn.client.KvTransaction;
import dev.cairn.client.saga.Coordinator;
import dev.cairn.client.saga.Saga;
import dev.cairn.client.saga.StepContext;
import dev.cairn.client.saga.StepFailedException;
import java.time.Duration;
import java.util.UUID;

/// Orders books: reserves stock, then takes the payment. If either fails, the order is undone.
///
/// Both steps keep their data in Cairn, so `StepContext.transact` makes each take effect once. A
/// step that calls another service sends it `StepContext.idempotencyKey` instead.
public final class OrderSaga {
  private static final String STOCK = "shop/stock";
  private static final String CREDIT = "shop/credit";
  private static final long PRICE = 30;

  private static final Saga ORDER =
      Saga.named("order")
          .step(
              "stock",
              step -> step.transact(txn -> add(txn, STOCK, -books(step))),
              step -> step.transact(txn -> add(txn, STOCK, books(step))))
          .step(
              "payment",
              step -> step.transact(txn -> add(txn, CREDIT, -PRICE * books(step))),
              step -> step.transact(txn -> add(txn, CREDIT, PRICE * books(step))))
          .timeout(Duration.ofMinutes(1));

  private OrderSaga() {}

  public static void main(String[] args) {
    try (var client = CairnClient.connect(args.length > 0 ? args[0] : "127.0.0.1:2379")) {
      client
          .txn()
          .execute(txn -> {
            txn.put(STOCK, "5");
            txn.put(CREDIT, "100");
          });
      var coordinator = Coordinator.builder(client).register(ORDER).build();
      // Finishes the orders of processes that crashed. A service calls this periodically.
      coordinator.recover();

      // The first order succeeds, the second lacks stock, and the third lacks credit.
      for (var books : new String[] {"2", "4", "3"}) {
        var status = coordinator.run(ORDER, UUID.randomUUID().toString(), books);
        System.out.println(
            books
                + " books: "
                + status.state()
                + status.failure().map(reason -> ", " + reason).orElse(""));
      }
      System.out.println(client.txn().snapshot().batchGet(STOCK, CREDIT));
    }
  }

  private static long books(StepContext step) {
    return Long.parseLong(step.inputString());
  }

  private static void add(KvTransaction txn, String key, long amount) {
    long result = Long.parseLong(txn.get(key).orElseThrow()) + amount;
    if (result < 0) {
      throw new StepFailedException(key + " is too low");
    }
    txn.put(key, Long.toString(result));
  }
}
