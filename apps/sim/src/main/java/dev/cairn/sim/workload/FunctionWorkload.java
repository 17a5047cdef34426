package dev.cairn.sim.workload;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.replicated.Receipt;
import dev.cairn.functions.builtin.BuiltIns;
import dev.cairn.functions.run.Call;
import dev.cairn.sim.history.RegisterCall;
import dev.cairn.sim.history.RegisterOutcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import kvproto.cairnpb.FunctionCall;
import kvproto.cairnpb.UpdateArgument;

/// Increments counters with `add`, which it retries after any failure, and by compare-and-set. It
/// also repeats old calls, whose receipts must have survived the splits, merges and snapshots
/// since.
final class FunctionWorkload implements Workload {
  private static final long REPEAT_NANOS_MAX = Receipt.RETENTION.toNanos() / 4;

  private final Client client;
  private final List<String> keys;
  private final FunctionCounters counters;
  private final List<Completed> completed = new ArrayList<>();
  private int calls;

  private record Completed(Call call, long invokedAt, String result) {}

  FunctionWorkload(Client client, List<String> keys, FunctionCounters counters) {
    this.client = client;
    this.keys = keys;
    this.counters = counters;
  }

  @Override
  public void run() {
    while (!client.control().isStopped()) {
      var key = keys.get(client.random().nextInt(keys.size()));
      switch (client.random().nextInt(4)) {
        case 0 -> compareAndSet(key);
        case 1 -> repeat();
        default -> add(key);
      }
      client.think();
    }
  }

  private void add(String key) {
    var input =
        FunctionCall.newBuilder()
            .setRequestId(ByteString.copyFromUtf8(client.number() + "-" + calls++))
            .setArgument(
                UpdateArgument.newBuilder()
                    .setOperand(ByteString.copyFromUtf8("1"))
                    .build()
                    .toByteString());
    var call =
        new Call(
            "add",
            Objects.requireNonNull(BuiltIns.BY_NAME.get("add")),
            List.of(new KeyRange(Key.of(key), Key.of(key).next())),
            input.build(),
            "",
            _ -> {},
            null);
    long invokedAt = now();
    var result = client.session().call(call);
    if (result.isPresent()) {
      counters.recordIncrement(key, invokedAt, now(), Long.parseLong(result.get()));
      completed.add(new Completed(call, invokedAt, result.get()));
    } else {
      counters.recordUnknown(key, invokedAt);
    }
  }

  private void repeat() {
    completed.removeIf(old -> now() - old.invokedAt > REPEAT_NANOS_MAX);
    if (completed.isEmpty()) {
      return;
    }
    var old = completed.get(client.random().nextInt(completed.size()));
    client
        .session()
        .call(old.call)
        .filter(result -> !result.equals(old.result))
        .ifPresent(result ->
            client
                .cluster()
                .reportViolation(
                    "a repeated call returns its first result",
                    "add on "
                        + old.call.ranges()
                        + " returned "
                        + old.result
                        + " and then "
                        + result));
  }

  private void compareAndSet(String key) {
    if (client.session().run(new RegisterCall.Get(key), false)
        instanceof RegisterOutcome.Read(var seen)) {
      long next = seen.map(Long::parseLong).orElse(0L) + 1;
      long invokedAt = now();
      var outcome =
          client
              .session()
              .run(new RegisterCall.CompareAndSet(key, seen, Long.toString(next)), false);
      if (outcome instanceof RegisterOutcome.Swapped(var wrote, _) && wrote) {
        counters.recordIncrement(key, invokedAt, now(), next);
      } else if (outcome instanceof RegisterOutcome.Unknown) {
        counters.recordUnknown(key, invokedAt);
      }
    }
  }

  private long now() {
    return client.cluster().world().now();
  }
}
