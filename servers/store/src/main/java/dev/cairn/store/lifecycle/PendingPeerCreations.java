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
public final class PendingPeerCreations {
  private static final int EARLY_MAX = 1_024;

  private final ReentrantLock lock = new ReentrantLock();
  private final Map<Long, Runnable> reserved = new HashMap<>();
  private final SequencedMap<Long, EarlyMessage> early = new LinkedHashMap<>();
  private final Set<Long> destroying = new HashSet<>();
  private final Clock clock;
  private final long timeoutNanos;

  /// A message for a Region that a split, not yet seen on this store, may create.
  private record EarlyMessage(long sinceNanos, Runnable action) {}

  /// @param timeout how long to wait for a split that only other stores' messages indicate
  public PendingPeerCreations(Clock clock, Duration timeout) {
    this.clock = clock;
    this.timeoutNanos = timeout.toNanos();
  }

  /// Reserves the Region for a split, if `canCreate`, which is evaluated under the lock. Until
  /// [#finishCreate], no message creates a peer of it and no existing peer is destroyed.
  public boolean reserveForSplit(long region, BooleanSupplier canCreate) {
    lock.lock();
    try {
      return !destroying.contains(region)
          && canCreate.getAsBoolean()
          && reserved.putIfAbsent(region, takeEarlyAction(region)) == null;
    } finally {
      lock.unlock();
    }
  }

  private Runnable takeEarlyAction(long region) {
    var message = early.remove(region);
    return message == null ? PendingPeerCreations::noAction : message.action();
  }

  private static void noAction() {}

  /// Completes a reserved creation; `open` runs under the lock.
  public void finishCreate(long region, Runnable open) {
    lock.lock();
    try {
      open.run();
      var deferred = reserved.remove(region);
      if (deferred != null) {
        deferred.run();
      }
    } finally {
      lock.unlock();
    }
  }

  /// Turns a reserved creation into a destruction, which lasts until [#finishDestroy].
  public void cancelCreateAndBeginDestroy(long region) {
    lock.lock();
    try {
      reserved.remove(region);
      destroying.add(region);
    } finally {
      lock.unlock();
    }
  }

  /// Runs `action` once a split has created the Region; only the latest action is kept. Returns
  /// false if the Region is not reserved and `splitExpected`, evaluated under the lock, expects no
  /// such split.
  ///
  /// That split may never come, because its Region may have been merged elsewhere. So the wait
  /// times out, and beyond `EARLY_MAX` such Regions the oldest are dropped.
  public boolean runAfterCreate(long region, BooleanSupplier splitExpected, Runnable action) {
    lock.lock();
    try {
      return reserved.replace(region, action) != null
          || (splitExpected.getAsBoolean() && awaitUnseenSplit(region, action));
    } finally {
      lock.unlock();
    }
  }

  private boolean awaitUnseenSplit(long region, Runnable action) {
    long now = clock.monotonicNanos();
    var before = early.get(region);
    long since = before == null ? now : before.sinceNanos();
    if (now - since > timeoutNanos) {
      return false;
    }
    early.put(region, new EarlyMessage(since, action));
    if (early.size() > EARLY_MAX) {
      early.pollFirstEntry();
    }
    return true;
  }

  /// Evaluates `action` under the lock. Returns false instead if the Region is reserved or being
  /// destroyed.
  public boolean runIfNotPending(long region, BooleanSupplier action) {
    lock.lock();
    try {
      return !reserved.containsKey(region) && !destroying.contains(region) && action.getAsBoolean();
    } finally {
      lock.unlock();
    }
  }

  /// Starts a destruction, which lasts until [#finishDestroy]. Returns false if the Region is
  /// reserved or already being destroyed.
  public boolean beginDestroy(long region) {
    lock.lock();
    try {
      return !reserved.containsKey(region) && destroying.add(region);
    } finally {
      lock.unlock();
    }
  }

  /// Completes a destruction; `close` runs under the lock.
  public void finishDestroy(long region, Runnable close) {
    lock.lock();
    try {
      close.run();
      destroying.remove(region);
    } finally {
      lock.unlock();
    }
  }
}
