package dev.cairn.store.lifecycle;

import dev.cairn.base.env.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;

/// Serializes, for each Region, peer creation by a split, peer creation by a Raft message, and peer
/// destruction. Each of these takes several steps on several threads.
///
/// Thread-safe.
public final class Cradle {
  private static final int EARLY_MAX = 1_024;

  private final ReentrantLock lock = new ReentrantLock();
  private final Map<Long, Runnable> expected = new HashMap<>();
  private final SequencedMap<Long, Early> early = new LinkedHashMap<>();
  private final Set<Long> ending = new HashSet<>();
  private final Clock clock;
  private final long patienceNanos;

  /// A message for a Region that a split, not yet seen on this store, may create.
  private record Early(long sinceNanos, Runnable action) {}

  /// @param patience how long to wait for a split that only other stores' messages indicate
  public Cradle(Clock clock, Duration patience) {
    this.clock = clock;
    this.patienceNanos = patience.toNanos();
  }

  /// Reserves the Region for a split, if `possible`, which is evaluated under the lock. Until
  /// [#born], no message creates a peer of it and no existing peer is destroyed.
  public boolean expect(long region, BooleanSupplier possible) {
    lock.lock();
    try {
      return !ending.contains(region)
          && possible.getAsBoolean()
          && expected.putIfAbsent(region, askedEarly(region)) == null;
    } finally {
      lock.unlock();
    }
  }

  private Runnable askedEarly(long region) {
    var asked = early.remove(region);
    return asked == null ? Cradle::nobodyAsked : asked.action();
  }

  private static void nobodyAsked() {}

  /// Completes a reserved creation; `open` runs under the lock.
  public void born(long region, Runnable open) {
    lock.lock();
    try {
      open.run();
      var then = expected.remove(region);
      if (then != null) {
        then.run();
      }
    } finally {
      lock.unlock();
    }
  }

  /// Turns a reserved creation into a destruction, which lasts until [#ended].
  public void stillborn(long region) {
    lock.lock();
    try {
      expected.remove(region);
      ending.add(region);
    } finally {
      lock.unlock();
    }
  }

  /// Runs `action` once a split has created the Region; only the latest action is kept. Returns
  /// false if the Region is not reserved and `later`, evaluated under the lock, expects no such
  /// split.
  ///
  /// That split may never come, because its Region may have been merged elsewhere. So the wait
  /// times out, and beyond `EARLY_MAX` such Regions the oldest are dropped.
  public boolean whenBorn(long region, BooleanSupplier later, Runnable action) {
    lock.lock();
    try {
      return expected.replace(region, action) != null
          || (later.getAsBoolean() && whenHeardOf(region, action));
    } finally {
      lock.unlock();
    }
  }

  private boolean whenHeardOf(long region, Runnable action) {
    long now = clock.monotonicNanos();
    var before = early.get(region);
    long since = before == null ? now : before.sinceNanos();
    if (now - since > patienceNanos) {
      return false;
    }
    early.put(region, new Early(since, action));
    if (early.size() > EARLY_MAX) {
      early.pollFirstEntry();
    }
    return true;
  }

  /// Evaluates `action` under the lock. Returns false instead if the Region is reserved or being
  /// destroyed.
  public boolean ifFree(long region, BooleanSupplier action) {
    lock.lock();
    try {
      return !expected.containsKey(region) && !ending.contains(region) && action.getAsBoolean();
    } finally {
      lock.unlock();
    }
  }

  /// Starts a destruction, which lasts until [#ended]. Returns false if the Region is reserved or
  /// already being destroyed.
  public boolean beginEnd(long region) {
    lock.lock();
    try {
      return !expected.containsKey(region) && ending.add(region);
    } finally {
      lock.unlock();
    }
  }

  /// Completes a destruction; `last` runs under the lock.
  public void ended(long region, Runnable last) {
    lock.lock();
    try {
      last.run();
      ending.remove(region);
    } finally {
      lock.unlock();
    }
  }
}
