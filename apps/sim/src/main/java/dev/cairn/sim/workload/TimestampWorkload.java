package dev.cairn.sim.workload;

import dev.cairn.sim.check.TimestampChecker.Batch;
import java.util.List;

/// The TSO workload: requests batches of timestamps from PD.
final class TimestampWorkload implements Workload {
  private static final int BATCH_MAX = 50;

  private final Client client;
  private final List<Batch> batches;

  TimestampWorkload(Client client, List<Batch> batches) {
    this.client = client;
    this.batches = batches;
  }

  @Override
  public void run() {
    while (!client.control().isStopped()) {
      int count = 1 + client.random().nextInt(BATCH_MAX);
      long invokedAt = client.cluster().world().now();
      client
          .session()
          .callPd(services -> services.oracle().next(count))
          .ifPresent(last ->
              batches.add(
                  new Batch(
                      client.number(), invokedAt, client.cluster().world().now(), last, count)));
      client.think();
    }
  }
}
