package dev.cairn.store.peer;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.replicated.Region;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// What this store serves, by Region: what requests are checked against as they arrive. And what
/// else takes room among the keys: data that comes (a snapshot being put in, a Region just divided
/// off) or goes (a peer being removed).
///
/// Regions with data do not overlap, and are found by their keys.
///
/// Thread-safe.
public final class RegionMap {
  private final ConcurrentHashMap<Long, Serving> servings = new ConcurrentHashMap<>();
  private final TreeMap<Key, Region> byStart = new TreeMap<>();
  private final Map<Long, KeyRange> claims = new HashMap<>();
  private final List<Consumer<Serving>> publishListeners = new CopyOnWriteArrayList<>();
  private final List<Runnable> releaseListeners = new CopyOnWriteArrayList<>();

  /// Calls `listener` after each [#put], outside the lock.
  public void onPublish(Consumer<Serving> listener) {
    publishListeners.add(listener);
  }

  /// Calls `listener` after each [#release], outside the lock.
  public void onRelease(Runnable listener) {
    releaseListeners.add(listener);
  }

  public @Nullable Serving get(long region) {
    return servings.get(region);
  }

  /// From now on this is served; a peer with data no longer needs its claim.
  public void put(Serving serving) {
    link(serving);
    publishListeners.forEach(listener -> listener.accept(serving));
  }

  private synchronized void link(Serving serving) {
    unlink(servings.put(serving.region().id(), serving));
    if (serving.standing().initialized()) {
      byStart.put(serving.region().range().start(), serving.region());
      claims.remove(serving.region().id());
    }
  }

  public synchronized void remove(long region) {
    unlink(servings.remove(region));
  }

  private void unlink(@Nullable Serving serving) {
    if (serving != null) {
      byStart.remove(serving.region().range().start(), serving.region());
    }
  }

  /// What is served of the very first key, or null.
  public synchronized @Nullable Serving first() {
    var region = byStart.get(Key.EMPTY);
    return region == null ? null : servings.get(region.id());
  }

  public Collection<Serving> all() {
    return servings.values();
  }

  /// Keeps the Region's keys to it until it is served or the claim released.
  public synchronized void claim(Region region) {
    claims.put(region.id(), region.range());
  }

  /// The same, unless another Region here shares keys with it that does not give way.
  ///
  /// @param absorbed those that do
  public synchronized boolean tryClaim(Region region, List<Long> absorbed) {
    boolean free = absorbed.containsAll(others(region));
    if (free) {
      claim(region);
    }
    return free;
  }

  /// The other Regions here that share keys with this one, or claim some.
  public synchronized Set<Long> others(Region region) {
    var others = new TreeSet<Long>();
    var range = region.range();
    var from = byStart.floorKey(range.start());
    for (var other : byStart.tailMap(from == null ? range.start() : from, true).values()) {
      if (!range.end().isEmpty() && other.range().start().compareTo(range.end()) >= 0) {
        break;
      }
      if (other.range().overlaps(range)) {
        others.add(other.id());
      }
    }
    for (var claim : claims.entrySet()) {
      if (claim.getValue().overlaps(range)) {
        others.add(claim.getKey());
      }
    }
    others.remove(region.id());
    return others;
  }

  /// Whether all of these keys are a Region's that is of an older version than this.
  public synchronized boolean isHeldByOlder(KeyRange keys, long version) {
    var holder = byStart.floorEntry(keys.start());
    return holder != null
        && holder.getValue().range().contains(keys)
        && holder.getValue().epoch().version() < version;
  }

  /// Drops the Region's claim.
  public void release(long region) {
    synchronized (this) {
      claims.remove(region);
    }
    releaseListeners.forEach(Runnable::run);
  }

  /// The Region and those beside it here that are of its version or a newer one: a client that
  /// knows an older epoch may look for their keys in it.
  public synchronized List<Region> around(Region region) {
    var around = new ArrayList<Region>();
    around.add(region);
    var before = byStart.lowerEntry(region.range().start());
    if (before != null && before.getValue().range().end().equals(region.range().start())) {
      addIfNewer(before.getValue(), region, around);
    }
    var after = byStart.get(region.range().end());
    if (after != null && !region.range().end().isEmpty()) {
      addIfNewer(after, region, around);
    }
    return around;
  }

  private static void addIfNewer(Region beside, Region region, List<Region> around) {
    if (beside.epoch().version() >= region.epoch().version()) {
      around.add(beside);
    }
  }

  /// The Regions that this store leads.
  public List<Serving> led() {
    return all().stream().filter(serving -> serving.standing().leads()).toList();
  }
}
