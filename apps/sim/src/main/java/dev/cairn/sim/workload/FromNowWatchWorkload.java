package dev.cairn.sim.workload;

import dev.cairn.client.Range;
import dev.cairn.client.Transactions;
import dev.cairn.client.Watch;
import dev.cairn.client.WatchOptions;
import dev.cairn.client.error.RejectedException;
import dev.cairn.client.error.UnavailableException;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;

/// Opens one short watch from now on after another. A scan at its start and its changes must add up
/// to a scan at its checkpoint.
final class FromNowWatchWorkload implements Workload {
  private static final String INVARIANT = "replaying a feed equals the history";
  private static final Range RANGE = Range.of("a/txn", "c/txn~");
  private static final long LENGTH_MAX_NANOS = 3_000_000_000L;

  private final Client client;
  private final Transactions transactions;

  FromNowWatchWorkload(Client client) {
    this.client = client;
    this.transactions = SimTxnClient.publicApi(client, Duration.ofSeconds(1));
  }

  @Override
  public void run() {
    while (!client.control().isStopped()) {
      try (var watch =
          new Watch(
              transactions,
              new SimFeedTransport(client),
              new SimTempFiles(Long.MAX_VALUE),
              RANGE,
              WatchOptions.fromNow())) {
        check(watch);
      } catch (UnavailableException | RejectedException _) {
        // GC does not wait for this watch, and WatchWorkload checks the failures at breaks.
      }
      client.cluster().world().fiber().sleep(client.random().between(1, LENGTH_MAX_NANOS));
    }
  }

  private void check(Watch watch) {
    var world = client.cluster().world();
    long start = watch.checkpoint().orElseThrow();
    var replayed = scan(start);
    long until = world.now() + client.random().between(1, LENGTH_MAX_NANOS);
    while (world.now() < until) {
      var changes = watch.poll(Duration.ofMillis(200)).stream();
      for (var change : changes.flatMap(set -> set.changes().stream()).toList()) {
        replayed.compute(change.keyString(), (_, _) -> change.valueString().orElse(null));
      }
    }
    long end = watch.checkpoint().orElseThrow();
    replayed.keySet().removeIf(this::isChangedByBreaks);
    if (!replayed.equals(scan(end))) {
      client
          .cluster()
          .reportViolation(INVARIANT, "a watch from " + start + " is wrong at checkpoint " + end);
    }
  }

  private Map<String, String> scan(long timestamp) {
    var pairs = new TreeMap<String, String>();
    transactions
        .snapshotAt(timestamp)
        .scan(RANGE)
        .forEach(pair -> pairs.put(pair.keyString(), pair.valueString()));
    pairs.keySet().removeIf(this::isChangedByBreaks);
    return pairs;
  }

  private boolean isChangedByBreaks(String key) {
    return key.startsWith(client.cluster().breaks().prefix());
  }
}
