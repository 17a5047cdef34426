package dev.cairn.sim.workload;

import dev.cairn.sim.history.RegisterCall;
import dev.cairn.sim.history.RegisterOutcome;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// The register workload for the linearizability checker: gets, puts, deletes and compare-and-sets
/// on shared keys. Every written value is unique.
final class RegisterWorkload implements Workload {
  private final Client client;
  private final List<String> keys;
  private final Map<String, Optional<String>> lastSeen = new TreeMap<>();
  private int values;

  RegisterWorkload(Client client, List<String> keys) {
    this.client = client;
    this.keys = keys;
  }

  @Override
  public void run() {
    while (!client.control().isStopped()) {
      var call = nextCall();
      boolean anyReplica = call instanceof RegisterCall.Get && client.random().nextBoolean(0.2);
      int number = client.recorder().invoke(client.number(), call);
      var outcome = client.session().run(call, anyReplica);
      client.recorder().complete(number, outcome);
      remember(call, outcome);
      client.think();
    }
  }

  private RegisterCall nextCall() {
    var key = client.random().pick(keys);
    int roll = client.random().nextInt(100);
    if (roll < 50) {
      return new RegisterCall.Get(key);
    }
    if (roll < 75) {
      return new RegisterCall.Put(key, newValue());
    }
    if (roll < 95) {
      return new RegisterCall.CompareAndSet(
          key, lastSeen.getOrDefault(key, Optional.empty()), newValue());
    }
    return new RegisterCall.Delete(key);
  }

  private String newValue() {
    return client.number() + "-" + values++;
  }

  private void remember(RegisterCall call, RegisterOutcome outcome) {
    switch (outcome) {
      case RegisterOutcome.Read(var value) -> lastSeen.put(call.key(), value);
      case RegisterOutcome.Swapped(var wrote, var previous) -> {
        if (!wrote) {
          lastSeen.put(call.key(), previous);
        }
      }
      case RegisterOutcome.Done _, RegisterOutcome.Refused _, RegisterOutcome.Unknown _ ->
          lastSeen.remove(call.key());
    }
  }
}
