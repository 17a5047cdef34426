package dev.cairn.sim.workload;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.sim.history.RegisterCall;
import dev.cairn.sim.history.RegisterOutcome;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/// Puts and deletes the raw keys of a [RawWatchWorkload]. A write with an unknown outcome may be
/// applied at any later time, so the writer then moves on to other keys.
final class RawFeedWriter implements Workload {
  private static final List<String> PREFIXES = List.of("a/", "b/", "c/");
  private static final int KEYS = 4;

  /// Large enough that an image needs several steps.
  private static final int LONG_VALUE_BYTES = 40 << 10;

  private final Client client;
  private final RawWriteLog log;
  private final SimTxnCluster cluster;
  private int generation = 1_000;
  private int values;

  RawFeedWriter(Client client, RawWriteLog log) {
    this.client = client;
    this.log = log;
    this.cluster = new SimTxnCluster(client, false);
  }

  @Override
  public void run() {
    var random = client.random();
    while (!client.control().isStopped()) {
      var prefix = PREFIXES.get(random.nextInt(PREFIXES.size())) + "watched" + generation;
      var outcome =
          random.nextBoolean(0.1) ? deleteAll(prefix) : write(prefix + "/" + random.nextInt(KEYS));
      if (outcome instanceof RegisterOutcome.Unknown) {
        generation++;
      }
      client.think();
      // Quiet periods let a new subscription do without an image.
      if (random.nextBoolean(0.03)) {
        client.cluster().world().fiber().sleep(random.between(1, 5_000_000_000L));
      }
    }
  }

  private RegisterOutcome write(String key) {
    var random = client.random();
    var value = ++values + ".".repeat(random.nextBoolean(0.05) ? LONG_VALUE_BYTES : 0);
    boolean deletes = random.nextBoolean(0.2);
    var state = log.begin(key, deletes ? Optional.empty() : Optional.of(value));
    var call = deletes ? new RegisterCall.Delete(key) : new RegisterCall.Put(key, value);
    var outcome = client.session().run(call, false);
    if (outcome instanceof RegisterOutcome.Done) {
      cluster.timestamp().ifPresent(state::acknowledge);
    }
    return outcome;
  }

  private RegisterOutcome deleteAll(String prefix) {
    var states = new TreeMap<String, RawWriteLog.State>();
    for (var key : List.copyOf(log.keys().subSet(prefix + "/", prefix + "0"))) {
      states.put(key, log.begin(key, Optional.empty()));
    }
    var outcome =
        client.session().deleteRange(new KeyRange(Key.of(prefix + "/"), Key.of(prefix + "0")));
    if (outcome instanceof RegisterOutcome.Done) {
      var region = client.session().lastServer().range();
      states.keySet().removeIf(key -> !region.contains(Key.of(key)));
      cluster.timestamp().ifPresent(ts -> states.values().forEach(one -> one.acknowledge(ts)));
    }
    return outcome;
  }
}
