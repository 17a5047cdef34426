package dev.cairn.sim.workload;

import dev.cairn.sim.history.ListTransaction;
import dev.cairn.sim.history.ListTransaction.Status;
import dev.cairn.sim.history.ListTransaction.Step;
import dev.cairn.sim.history.RegisterCall;
import dev.cairn.sim.history.RegisterOperation;
import dev.cairn.sim.history.RegisterOutcome;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

/// The list-append workload on raw keys. Each single-key transaction is a read followed by a
/// compare-and-set.
final class RawListAppendWorkload implements Workload {
  private static final int LENGTH_MAX = 40;

  private final Client client;
  private final List<String> keys;
  private final List<ListTransaction> history;
  private final AtomicInteger numbers;
  private int nextValue;

  /// @param numbers allocates transaction numbers across all clients
  RawListAppendWorkload(
      Client client, List<String> keys, List<ListTransaction> history, AtomicInteger numbers) {
    this.client = client;
    this.keys = keys;
    this.history = history;
    this.numbers = numbers;
  }

  @Override
  public void run() {
    while (!client.control().isStopped()) {
      transact(client.random().pick(keys) + generation());
      client.think();
    }
  }

  /// Switches to new lists every ten seconds, to keep them short.
  private long generation() {
    return client.cluster().world().now() / 10_000_000_000L;
  }

  private void transact(String key) {
    int number = numbers.getAndIncrement();
    long invokedAt = client.cluster().world().now();
    if (!(client.session().run(new RegisterCall.Get(key), false)
        instanceof RegisterOutcome.Read(var seen))) {
      return;
    }
    var list = parse(seen);
    var read = new Step.Read(key, list);
    if (list.size() >= LENGTH_MAX || client.random().nextBoolean(0.3)) {
      record(number, invokedAt, List.of(read), Status.COMMITTED);
      return;
    }
    long value = client.number() * 1_000_000L + nextValue++;
    var steps = List.<Step>of(read, new Step.Append(key, value));
    var appended = new ArrayList<>(list);
    appended.add(value);
    var call = new RegisterCall.CompareAndSet(key, seen, format(appended));
    switch (client.session().run(call, false)) {
      case RegisterOutcome.Swapped(var wrote, _) ->
          record(number, invokedAt, steps, wrote ? Status.COMMITTED : Status.ABORTED);
      case RegisterOutcome.Unknown _ -> record(number, invokedAt, steps, Status.UNKNOWN);
      case RegisterOutcome.Refused _ -> record(number, invokedAt, steps, Status.ABORTED);
      case RegisterOutcome.Read _, RegisterOutcome.Done _ ->
          throw new IllegalStateException("unexpected outcome of a compare-and-set");
    }
  }

  private void record(int number, long invokedAt, List<Step> steps, Status status) {
    long completedAt =
        status == Status.UNKNOWN ? RegisterOperation.NEVER : client.cluster().world().now();
    history.add(
        new ListTransaction(number, client.number(), invokedAt, completedAt, steps, status));
  }

  private static List<Long> parse(Optional<String> text) {
    return text.map(some -> Arrays.stream(some.split(",", -1)).map(Long::valueOf).toList())
        .orElse(List.of());
  }

  private static String format(List<Long> list) {
    return String.join(",", list.stream().map(String::valueOf).toList());
  }
}
