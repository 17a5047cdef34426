package dev.cairn.examples;

import dev.cairn.client.CairnClient;

public class QuickStart {
  public static void main(String[] args) {
    try (var client = CairnClient.connect(args.length > 0 ? args[0] : "127.0.0.1:2379")) {
      client.raw().put("greeting", "hello");
      System.out.println(client.raw().get("greeting").orElseThrow());

      // Commits atomically, and runs again after a conflict.
      int visits =
          client.transact(txn -> {
            int count = Integer.parseInt(txn.get("visits").orElse("0")) + 1;
            txn.put("visits", Integer.toString(count));
            return count;
          });
      System.out.println("visits: " + visits);
    }
  }
}
