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

/// Keeps apart, for one and the same Region, the births that splits bring, the peers that messages
/// bring to life, and the ends of peers: each of these takes several steps on several threads.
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

  /// Somebody asked for a Region that a split may bring.
  private record Early(long sinceNanos, Runnable action) {}

  /// Nothing comes or goes. For `patience`, a Region is awaited of which only those who ask for it
  /// say that it comes.
  public Cradle(Clock clock, Duration patience) {
    this.clock = clock;
    this.patienceNanos = patience.toNanos();
  }

  /// A split is about to make a peer of this Region, if `possible`, asked under the lock. From now
  /// on until [#born], no message brings one to life, and none that is here ends.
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

  /// The peer comes: `open` runs under the lock.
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

  /// The peer ends instead of coming; the end lasts until [#ended].
  public void stillborn(long region) {
    lock.lock();
    try {
      expected.remove(region);
      ending.add(region);
    } finally {
      lock.unlock();
    }
  }

  /// Runs `action` once the Region is here; only the last one asked for. False if it is not
  /// expected, nor will be as soon as this store hears of a split, according to `later`, asked
  /// under the lock.
  ///
  /// That split may never come: its Region may have ended elsewhere in the meantime. So it is
  /// awaited for a while only, and of the Regions awaited so, the oldest are forgotten beyond a
  /// thousand.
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

  /// Asks `action`, under the lock, unless the Region is expected or ending; false if it is.
  public boolean ifFree(long region, BooleanSupplier action) {
    lock.lock();
    try {
      return !expected.containsKey(region) && !ending.contains(region) && action.getAsBoolean();
    } finally {
      lock.unlock();
    }
  }

  /// The end of a peer begins, which lasts until [#ended]. False if it has to be born first.
  public boolean beginEnd(long region) {
    lock.lock();
    try {
      return !expected.containsKey(region) && ending.add(region);
    } finally {
      lock.unlock();
    }
  }

  /// Nothing of the peer is left; `last` runs under the lock.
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
