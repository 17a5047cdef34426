package dev.cairn.sim.workload;

import dev.cairn.sim.check.CounterChecker.CounterOperation;
import dev.cairn.sim.history.RegisterCall;
import dev.cairn.sim.history.RegisterOutcome;
import java.util.List;
import java.util.Optional;

/// The counter workload: reads a counter and increments it by compare-and-set. The value includes
/// its last writer, which makes each value unique.
final class CounterWorkload implements Workload {
  private final Client client;
  private final String key;
  private final List<CounterOperation> operations;
  private int writes;

  CounterWorkload(Client client, String key, List<CounterOperation> operations) {
    this.client = client;
    this.key = key;
    this.operations = operations;
  }

  @Override
  public void run() {
    while (!client.control().isStopped()) {
      long invokedAt = client.cluster().world().now();
      var read = client.session().run(new RegisterCall.Get(key), client.random().nextBoolean(0.3));
      if (read instanceof RegisterOutcome.Read(var seen)) {
        operations.add(
            new CounterOperation.Read(invokedAt, client.cluster().world().now(), count(seen)));
        add(seen);
      }
      client.think();
    }
  }

  private void add(Optional<String> seen) {
    long by = client.random().between(1, 5);
    long invokedAt = client.cluster().world().now();
    var value = count(seen) + by + "#" + client.number() + "-" + writes++;
    switch (client.session().run(new RegisterCall.CompareAndSet(key, seen, value), false)) {
      case RegisterOutcome.Swapped(var wrote, _) -> {
        if (wrote) {
          operations.add(new CounterOperation.Add(invokedAt, client.cluster().world().now(), by));
        }
      }
      case RegisterOutcome.Unknown _ ->
          operations.add(new CounterOperation.Add(invokedAt, Long.MAX_VALUE, by));
      case RegisterOutcome.Refused _, RegisterOutcome.Read _, RegisterOutcome.Done _ -> {}
    }
  }

  private static long count(Optional<String> seen) {
    return seen.map(text -> Long.parseLong(text.substring(0, text.indexOf('#')))).orElse(0L);
  }
}
