package dev.cairn.sim.workload;

import dev.cairn.sim.history.RegisterCall;
import dev.cairn.sim.history.RegisterOutcome;
import java.util.Set;

/// The set workload: adds elements as separate keys across all Regions.
final class SetWorkload implements Workload {
  private final Client client;
  private final Set<String> acknowledged;
  private final Set<String> attempted;
  private int elements;

  SetWorkload(Client client, Set<String> acknowledged, Set<String> attempted) {
    this.client = client;
    this.acknowledged = acknowledged;
    this.attempted = attempted;
  }

  @Override
  public void run() {
    int regions = client.cluster().topology().regions();
    while (!client.control().isStopped()) {
      char region = (char) ('a' + client.random().nextInt(regions));
      var key = region + "/set/" + client.number() + "-" + elements++;
      attempted.add(key);
      if (client.session().run(new RegisterCall.Put(key, "here"), false)
          instanceof RegisterOutcome.Done) {
        acknowledged.add(key);
      }
      client.think();
    }
  }
}
