package dev.cairn.sim.workload;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.sim.check.RawWriteHistory;
import dev.cairn.sim.history.RegisterCall;
import dev.cairn.sim.history.RegisterOutcome;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

/// Puts, deletes, swaps and range-deletes a few raw keys that no other client writes.
final class BackupRawWorkload implements Workload {
  private static final int KEYS = 6;

  private final Client client;
  private final RawWriteHistory history;
  private final LongSupplier latestTs;
  private final List<String> keys;
  private int values;

  /// @param latestTs a timestamp that PD has already allocated
  BackupRawWorkload(Client client, RawWriteHistory history, LongSupplier latestTs) {
    this.client = client;
    this.history = history;
    this.latestTs = latestTs;
    char region = (char) ('a' + client.random().nextInt(client.cluster().topology().regions()));
    this.keys =
        IntStream.range(0, KEYS)
            .mapToObj(i -> region + "/raw" + client.number() + "/" + i)
            .toList();
  }

  @Override
  public void run() {
    while (!client.control().isStopped()) {
      var key = client.random().pick(keys);
      var value = client.number() + "-" + ++values;
      switch (client.random().nextInt(10)) {
        case 0 -> deleteRange();
        case 1 -> write(new RegisterCall.Delete(key), Optional.empty());
        case 2, 3 -> swap(key, value);
        default -> write(new RegisterCall.Put(key, value), Optional.of(value));
      }
      client.think();
    }
  }

  /// Some swaps expect a value that the key never had, and so must leave no trace in the backup.
  private void swap(String key, String value) {
    if (client.session().run(new RegisterCall.Get(key), false)
        instanceof RegisterOutcome.Read(var current)) {
      var expected = client.random().nextBoolean(0.3) ? Optional.of("other") : current;
      write(new RegisterCall.CompareAndSet(key, expected, value), Optional.of(value));
    }
  }

  private void write(RegisterCall call, Optional<String> value) {
    var write = history.invoke(call.key(), value, latestTs.getAsLong());
    complete(write, client.session().run(call, false));
  }

  private void deleteRange() {
    int from = client.random().nextInt(KEYS);
    var deleted = keys.subList(from, (int) client.random().between(from + 1, KEYS));
    var writes =
        deleted.stream()
            .map(key -> history.invoke(key, Optional.empty(), latestTs.getAsLong()))
            .toList();
    var range = new KeyRange(Key.of(deleted.getFirst()), Key.of(deleted.getLast()).next());
    var outcome = client.session().deleteRange(range);
    writes.forEach(write -> complete(write, outcome));
  }

  private void complete(RawWriteHistory.Write write, RegisterOutcome outcome) {
    if (outcome instanceof RegisterOutcome.Unknown) {
      return;
    }
    boolean wrote =
        outcome instanceof RegisterOutcome.Done
            || (outcome instanceof RegisterOutcome.Swapped swapped && swapped.wrote());
    var server = client.session().lastServer();
    if (wrote && server.range().contains(Key.of(write.key()))) {
      write.acknowledge(server.store());
    } else {
      history.discard(write);
    }
  }
}
