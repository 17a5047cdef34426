package dev.cairn.store.liveness;

import dev.cairn.base.env.Clock;
import dev.cairn.base.env.Loop;
import dev.cairn.multiraft.group.GroupEvent;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/// Measures how long each other store has been silent, so that Regions can replace their leaders
/// before the election timeout.
///
/// It counts timer steps without a message instead of reading the clock. A stall of this process or
/// a jump of its clock therefore counts as one step at most.
///
/// | connection to the store | the count starts | the store is given up after |
/// |---|---|---|
/// | broken | at once | its lease |
/// | open | when a liveness message is overdue, and again after a stall of this process | its
/// lease, and at least 7 tenths of the election timeout in all |
///
/// Thread-safe; the state belongs to the loop.
final class SilenceMonitor {
  private static final int STEPS_PER_TICK = 5;

  /// A liveness message is due after this many steps, less one.
  private static final int OVERDUE_STEPS = StoreLiveness.PING_TICKS * STEPS_PER_TICK + 1;

  /// More than three intervals between liveness messages.
  private static final int SILENT_TICKS_MIN = 7;

  /// Reports continue for at least this long, so that each voter gets several turns.
  private static final int REPORTED_STEPS_MIN = 24;

  private final Loop loop;
  private final Clock clock;
  private final Duration step;
  private final int connectedStepsMin;
  private final long stepsMax;
  private final int ownLeaseMillis;
  private final LongFunction<OptionalLong> lastMessageNanos;
  private final Consumer<GroupEvent.StoreSilent> listener;
  private final Map<Long, Silence> silences = new HashMap<>();
  private final Set<Long> disconnected = ConcurrentHashMap.newKeySet();

  /// Decides when to report. Each follower checks its own leader's lease.
  private final Map<Long, Integer> announcedLeases = new ConcurrentHashMap<>();

  /// This store's timers.
  ///
  /// @param lease is presumed for a store that has announced none
  /// @param timeout the silence after which the ordinary timeouts take over
  record Timers(Duration tick, int electionTicks, Duration lease, Duration timeout) {}

  private static final class Silence {
    private final long store;
    private OptionalLong lastMessage = OptionalLong.empty();
    private int steps;
    private boolean timerPending;

    /// Identifies the pending timer; earlier ones do nothing.
    private long timer;

    Silence(long store) {
      this.store = store;
    }
  }

  /// @param lastMessageNanos when a store's last message arrived; any thread
  /// @param listener is called after each step, once the store is given up
  SilenceMonitor(
      Loop loop,
      Clock clock,
      Timers timers,
      LongFunction<OptionalLong> lastMessageNanos,
      Consumer<GroupEvent.StoreSilent> listener) {
    this.loop = loop;
    this.clock = clock;
    this.step = Duration.ofNanos(Math.ceilDiv(timers.tick().toNanos(), STEPS_PER_TICK));
    long silentTicks = Math.max(SILENT_TICKS_MIN, timers.electionTicks() * 7L / 10);
    this.connectedStepsMin = saturated(silentTicks * STEPS_PER_TICK - OVERDUE_STEPS);
    this.stepsMax = timers.timeout().toNanos() / step.toNanos();
    this.ownLeaseMillis = saturated(timers.lease().toMillis());
    this.lastMessageNanos = lastMessageNanos;
    this.listener = listener;
  }

  private static int saturated(long value) {
    return (int) Math.min(value, Integer.MAX_VALUE);
  }

  void onLeaseAnnounced(long store, int leaseMillis) {
    if (announcedLeases.getOrDefault(store, 0) != leaseMillis) {
      announcedLeases.put(store, leaseMillis);
    }
  }

  boolean isDisconnected(long store) {
    return disconnected.contains(store);
  }

  /// Starts to watch a store, or resumes once it has been heard again. Thread: the loop.
  void watch(long store) {
    var silence = silences.computeIfAbsent(store, Silence::new);
    if (!silence.timerPending && restartIfHeard(silence)) {
      start(silence);
    }
  }

  void onDisconnected(long store) {
    if (disconnected.add(store)) {
      loop.execute(() -> {
        var silence = silences.computeIfAbsent(store, Silence::new);
        if (restartIfHeard(silence) || silence.timerPending) {
          start(silence);
        }
      });
    }
  }

  void onConnected(long store) {
    if (disconnected.remove(store)) {
      loop.execute(() -> {
        var silence = silences.computeIfAbsent(store, Silence::new);
        silence.steps = 0;
        start(silence);
      });
    }
  }

  /// Restarts the count and returns true if a message has arrived since the last call.
  private boolean restartIfHeard(Silence silence) {
    var last = lastMessageNanos.apply(silence.store);
    if (last.equals(silence.lastMessage)) {
      return false;
    }
    silence.lastMessage = last;
    silence.steps = 0;
    return true;
  }

  private void start(Silence silence) {
    if (silence.lastMessage.isEmpty()) {
      return;
    }
    if (isDisconnected(silence.store)) {
      scheduleStep(silence);
      return;
    }
    long overdue = silence.lastMessage.getAsLong() + OVERDUE_STEPS * step.toNanos();
    var delay = Duration.ofNanos(Math.max(0, overdue - clock.monotonicNanos()));
    schedule(silence, delay, () -> scheduleStep(silence));
  }

  private void scheduleStep(Silence silence) {
    long scheduledNanos = clock.monotonicNanos();
    schedule(silence, step, () -> onStep(silence, clock.monotonicNanos() - scheduledNanos));
  }

  /// Replaces the pending timer. A message that arrives meanwhile starts the wait anew.
  private void schedule(Silence silence, Duration delay, Runnable ifStillSilent) {
    long timer = ++silence.timer;
    silence.timerPending = true;
    loop.schedule(
        delay,
        () -> {
          if (silence.timer != timer) {
            return;
          }
          silence.timerPending = false;
          if (restartIfHeard(silence)) {
            start(silence);
          } else {
            ifStillSilent.run();
          }
        });
  }

  private void onStep(Silence silence, long elapsedNanos) {
    long store = silence.store;
    boolean connected = !isDisconnected(store);
    // What stalled this thread for a tick may have stalled the other store, or the receipt of its
    // messages.
    boolean stalled = elapsedNanos > STEPS_PER_TICK * step.toNanos();
    silence.steps = connected && stalled ? 0 : silence.steps + 1;
    var last = silence.lastMessage;
    var event =
        new GroupEvent.StoreSilent(
            store,
            silence.steps,
            connected ? connectedStepsMin : 0,
            step,
            () -> lastMessageNanos.apply(store).equals(last));
    int announced = announcedLeases.getOrDefault(store, 0);
    long reported = event.stepsAfterLease(announced > 0 ? announced : ownLeaseMillis);
    if (reported >= 0) {
      listener.accept(event);
    }
    if (silence.steps < stepsMax || reported < REPORTED_STEPS_MIN) {
      scheduleStep(silence);
    }
  }
}
