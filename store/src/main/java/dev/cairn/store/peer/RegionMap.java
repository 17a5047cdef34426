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

/// Holds the read delegates of a store's peers, which requests are validated against, and the
/// claims on key ranges whose data is arriving (a snapshot or a split) or being deleted.
///
/// Initialized Regions do not overlap and are also indexed by start key.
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

  /// Publishes a read delegate. For an initialized peer it replaces the Region's claim.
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

  /// The delegate of the Region that starts at the empty key, or null.
  public synchronized @Nullable Serving first() {
    var region = byStart.get(Key.EMPTY);
    return region == null ? null : servings.get(region.id());
  }

  public Collection<Serving> all() {
    return servings.values();
  }

  /// Reserves the Region's range until it is published or the claim is released.
  public synchronized void claim(Region region) {
    claims.put(region.id(), region.range());
  }

  /// Claims the range unless it overlaps another local Region.
  ///
  /// @param absorbed the Regions merged into this one, which may overlap
  public synchronized boolean tryClaim(Region region, List<Long> absorbed) {
    boolean free = absorbed.containsAll(others(region));
    if (free) {
      claim(region);
    }
    return free;
  }

  /// The other local Regions whose range or claim overlaps this one.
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

  /// Whether one local Region with an epoch version below `version` contains all of `keys`.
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

  /// The Region and its local neighbors of the same or a newer version, for an EpochNotMatch error:
  /// a client with an older epoch may expect their keys in this Region.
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
