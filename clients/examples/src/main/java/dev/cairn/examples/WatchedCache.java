package dev.cairn.examples;

import dev.cairn.client.CairnClient;
import dev.cairn.client.ChangeSet;
import dev.cairn.client.Range;
import dev.cairn.client.Watch;
import dev.cairn.client.WatchOptions;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Keeps the keys with a prefix in memory. Readers see whole transactions, a moment after their
/// commit.
public final class WatchedCache implements AutoCloseable {
  private final Map<String, String> values = new HashMap<>();
  private final Watch watch;
  private long checkpoint;
  private @Nullable RuntimeException failure;

  public WatchedCache(CairnClient client, String prefix) {
    watch =
        client.watch(Range.prefix(prefix), WatchOptions.fromNow().withSnapshot().withProgress());
    new Thread(this::follow, "cache").start();
  }

  public static void main(String[] args) throws InterruptedException {
    try (var client = CairnClient.connect(args.length > 0 ? args[0] : "127.0.0.1:2379")) {
      client.txn().execute(txn -> txn.put("price/tea", "3"));
      try (var cache = new WatchedCache(client, "price/")) {
        System.out.println("tea: " + cache.get("price/tea", 0).orElseThrow());
        client.txn().execute(txn -> txn.put("price/tea", "4"));
        System.out.println(
            "tea: " + cache.get("price/tea", client.txn().timestamp()).orElseThrow());
      }
    }
  }

  /// Waits until the cache is loaded and has the commits up to `timestamp`, which may be 0.
  public synchronized Optional<String> get(String key, long timestamp) throws InterruptedException {
    while (failure == null && (checkpoint == 0 || checkpoint < timestamp)) {
      wait();
    }
    if (failure != null) {
      throw new IllegalStateException("the cache is no longer current", failure);
    }
    return Optional.ofNullable(values.get(key));
  }

  private void follow() {
    try {
      watch.forEachRemaining(this::apply);
      fail(new IllegalStateException("the cache is closed"));
    } catch (RuntimeException e) {
      fail(e);
    }
  }

  private synchronized void apply(ChangeSet set) {
    for (var change : set.changes()) {
      change
          .valueString()
          .ifPresentOrElse(
              value -> values.put(change.keyString(), value),
              () -> values.remove(change.keyString()));
    }
    checkpoint = set.checkpoint().orElse(0);
    notifyAll();
  }

  private synchronized void fail(RuntimeException cause) {
    failure = cause;
    notifyAll();
  }

  @Override
  public void close() {
    watch.close();
  }
}
