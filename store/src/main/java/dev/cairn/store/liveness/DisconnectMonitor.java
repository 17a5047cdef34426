package dev.cairn.store.liveness;

import dev.cairn.base.env.Loop;
import dev.cairn.multiraft.group.GroupEvent;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/// Measures how long a store has been silent while the connection to it is broken, so that its
/// followers can elect new leaders before the election timeout.
///
/// It counts timer steps without a message instead of reading the clock. A stall of this process or
/// a jump of its clock therefore counts as one step at most.
///
/// Thread-safe; the state belongs to the loop.
final class DisconnectMonitor {
  private final Loop loop;
  private final Duration step;
  private final long stepsMax;
  private final LongFunction<OptionalLong> lastMessageNanos;
  private final Consumer<GroupEvent.StoreDisconnected> listener;
  private final Map<Long, Outage> outages = new HashMap<>();

  /// Only saves events that would come too early. Each group checks its own leader's lease.
  private final Map<Long, Integer> announcedLeases = new ConcurrentHashMap<>();

  private static final class Outage {
    private final long store;
    private OptionalLong lastMessage = OptionalLong.empty();
    private int silentSteps;
    private boolean counting;

    Outage(long store) {
      this.store = store;
    }
  }

  /// @param timeout the silence after which the ordinary timeouts take over
  /// @param lastMessageNanos when a store's last message arrived; any thread
  /// @param listener is called after each step, once the store's announced lease is over
  DisconnectMonitor(
      Loop loop,
      Duration step,
      Duration timeout,
      LongFunction<OptionalLong> lastMessageNanos,
      Consumer<GroupEvent.StoreDisconnected> listener) {
    this.loop = loop;
    this.step = step;
    this.stepsMax = timeout.toNanos() / step.toNanos();
    this.lastMessageNanos = lastMessageNanos;
    this.listener = listener;
  }

  void onLeaseAnnounced(long store, int leaseMillis) {
    if (announcedLeases.getOrDefault(store, 0) != leaseMillis) {
      announcedLeases.put(store, leaseMillis);
    }
  }

  void onDisconnected(long store) {
    loop.execute(() -> {
      var outage = outages.computeIfAbsent(store, Outage::new);
      if (!outage.counting && restartIfHeard(outage)) {
        scheduleStep(outage);
      }
    });
  }

  void onConnected(long store) {
    loop.execute(() -> outages.remove(store));
  }

  /// Restarts the count and returns true if a message has arrived since the last call.
  private boolean restartIfHeard(Outage outage) {
    var last = lastMessageNanos.apply(outage.store);
    if (last.equals(outage.lastMessage)) {
      return false;
    }
    outage.lastMessage = last;
    outage.silentSteps = 0;
    return true;
  }

  private void scheduleStep(Outage outage) {
    outage.counting = outage.lastMessage.isPresent() && outage.silentSteps < stepsMax;
    if (outage.counting) {
      loop.schedule(step, () -> onStep(outage));
    }
  }

  private void onStep(Outage outage) {
    if (!outage.equals(outages.get(outage.store))) {
      return;
    }
    if (!restartIfHeard(outage)) {
      outage.silentSteps++;
      report(outage.store, outage.silentSteps, outage.lastMessage);
    }
    scheduleStep(outage);
  }

  private void report(long store, int silentSteps, OptionalLong lastMessage) {
    var event =
        new GroupEvent.StoreDisconnected(
            store, silentSteps, step, () -> lastMessageNanos.apply(store).equals(lastMessage));
    int lease = announcedLeases.getOrDefault(store, 0);
    if (lease > 0 && event.stepsAfterLease(lease) >= 0) {
      listener.accept(event);
    }
  }
}
