package dev.cairn.it.combined;

import dev.cairn.base.error.CairnException;
import dev.cairn.client.CairnClient;
import dev.cairn.client.Range;
import dev.cairn.client.error.UnavailableException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/// Makes, in turn, the calls that a role must be denied in [Keyspace#SHARED]. Each must throw, and
/// at least once with the denial as its reason. The writes go to keys in use and are not recorded,
/// so one that takes effect also fails the check of the history.
final class DeniedCalls implements Runnable {
  private static final String VALUE = Values.content("0:denied*0");
  private static final String[] ACCOUNTS = Bank.MAIN.accounts().toArray(String[]::new);

  /// @param action takes the key of a raw register
  private record Call(String name, BiConsumer<CairnClient, String> action) {}

  private static final List<Call> READS =
      List.of(
          new Call(
              "watch",
              (client, _) -> {
                try (var watch = client.watch(Range.all())) {
                  var _ =
                      watch
                          .poll(AllFeaturesLoad.CALL_TIMEOUT)
                          .orElseThrow(() -> new UnavailableException("no response", null));
                }
              }),
          new Call("raw watch", (client, _) -> client.watchRaw(Range.all()).close()),
          new Call("raw get", (client, key) -> client.raw().get(key)),
          new Call("raw batch get", (client, key) -> client.raw().batchGet(key, key + "0")),
          new Call("raw scan", (client, key) -> client.raw().scan(Range.from(key)).toList()),
          new Call("get", (client, _) -> client.txn().snapshot().get(ACCOUNTS[0])),
          new Call("batch get", (client, _) -> client.txn().snapshot().batchGet(ACCOUNTS)),
          new Call("scan", (client, _) -> client.txn().snapshot().scan(Range.all()).toList()));

  private static final List<Call> WRITES =
      List.of(
          new Call("raw put", (client, key) -> client.raw().put(key, VALUE)),
          new Call("raw batch put", (client, key) -> client.raw().batchPut(Map.of(key, VALUE))),
          new Call("raw swap", (client, key) -> client.raw().compareAndSwap(key, null, VALUE)),
          new Call("raw delete", (client, key) -> client.raw().delete(key)),
          new Call("raw delete range", (client, key) -> client.raw().deleteRange(Range.from(key))),
          new Call(
              "commit", (client, _) -> client.txn().execute(txn -> txn.put(ACCOUNTS[0], VALUE))),
          new Call(
              "lock", (client, _) -> client.txn().executePessimistic(txn -> txn.get(ACCOUNTS[0]))));

  private final User user;
  private final Registers rawRegisters;
  private final List<Call> calls = new ArrayList<>(WRITES);
  private int steps;

  DeniedCalls(User user, Registers rawRegisters) {
    this.user = user;
    this.rawRegisters = rawRegisters;
    if (user.role() != Role.READER) {
      calls.addAll(READS);
    }
    calls.forEach(call -> user.progress().expect(user.event("denied " + call.name())));
  }

  @Override
  public void run() {
    var call = calls.get(steps++ % calls.size());
    try {
      call.action().accept(user.client(), rawRegisters.pickKey(user));
    } catch (CairnException e) {
      if (String.valueOf(e.getMessage()).contains("permission denied for '" + user.role() + "'")) {
        user.count("denied " + call.name());
      }
      return;
    }
    throw new AssertionError(user.event(call.name()) + " returned a result instead of an error");
  }
}
