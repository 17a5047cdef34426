package dev.cairn.store.peer;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.env.Loop;
import dev.cairn.engine.replicated.Region;
import dev.cairn.store.message.RegionObserver;
import dev.cairn.store.message.RegionObserver.Event;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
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
  private final ConcurrentHashMap<Long, ReadDelegate> delegates = new ConcurrentHashMap<>();
  private final TreeMap<Key, Region> byStart = new TreeMap<>();
  private final Map<Long, KeyRange> claims = new HashMap<>();
  private final Set<Long> stalled = ConcurrentHashMap.newKeySet();
  private final List<Consumer<ReadDelegate>> publishListeners = new CopyOnWriteArrayList<>();
  private final List<Runnable> releaseListeners = new CopyOnWriteArrayList<>();
  private final Map<RegionObserver, Loop> observers = new LinkedHashMap<>();

  /// Starts with [Event#LEADER_GAINED] for each Region that is led here.
  public synchronized void addObserver(RegionObserver observer, Loop loop) {
    observers.put(observer, loop);
    for (var leader : leaders()) {
      loop.execute(() -> observer.onEvent(Event.LEADER_GAINED, leader.region()));
    }
  }

  public synchronized void removeObserver(RegionObserver observer) {
    observers.remove(observer);
  }

  /// Calls `listener` after each [#put], outside the lock.
  public void onPublish(Consumer<ReadDelegate> listener) {
    publishListeners.add(listener);
  }

  /// Calls `listener` after each [#release], outside the lock.
  public void onRelease(Runnable listener) {
    releaseListeners.add(listener);
  }

  public @Nullable ReadDelegate get(long region) {
    return delegates.get(region);
  }

  /// Publishes a read delegate. For an initialized peer it replaces the Region's claim, unless that
  /// reaches beyond it: a peer may publish its old range after it has accepted a snapshot.
  public void put(ReadDelegate delegate) {
    link(delegate);
    publishListeners.forEach(listener -> listener.accept(delegate));
  }

  private synchronized void link(ReadDelegate delegate) {
    var old = delegates.put(delegate.region().id(), delegate);
    unlink(old);
    if (delegate.role().initialized()) {
      var region = delegate.region();
      byStart.put(region.range().start(), region);
      claims.computeIfPresent(
          region.id(), (_, claim) -> region.range().contains(claim) ? null : claim);
    }
    announceChange(old, delegate);
  }

  private void announceChange(@Nullable ReadDelegate old, ReadDelegate current) {
    long termBefore = leaderTerm(old);
    long term = leaderTerm(current);
    if (termBefore != 0 && termBefore != term) {
      announce(Event.LEADER_LOST, current.region());
    }
    if (current.role().initialized() && (old == null || !current.hasSameRegionAndData(old))) {
      announce(Event.REGION_CHANGED, current.region());
    }
    if (term != 0 && term != termBefore) {
      announce(Event.LEADER_GAINED, current.region());
    }
  }

  /// The term in which the peer leads, or 0.
  private static long leaderTerm(@Nullable ReadDelegate delegate) {
    return delegate != null && delegate.role().isLeader() ? delegate.term() : 0;
  }

  /// Called under the lock, which orders the events.
  private void announce(Event event, Region region) {
    observers.forEach((observer, loop) -> loop.execute(() -> observer.onEvent(event, region)));
  }

  public synchronized void remove(long region) {
    var old = delegates.remove(region);
    unlink(old);
    stalled.remove(region);
    if (old != null) {
      if (old.role().isLeader()) {
        announce(Event.LEADER_LOST, old.region());
      }
      announce(Event.PEER_DESTROYED, old.region());
    }
  }

  /// Records, until [#remove], that the Region's peer is [PeerLifecycle.Stalled].
  public void markStalled(long region) {
    stalled.add(region);
  }

  public Set<Long> stalled() {
    return Set.copyOf(stalled);
  }

  private void unlink(@Nullable ReadDelegate delegate) {
    if (delegate != null) {
      byStart.remove(delegate.region().range().start(), delegate.region());
    }
  }

  /// The delegate of the Region that starts at the empty key, or null.
  public synchronized @Nullable ReadDelegate first() {
    var region = byStart.get(Key.EMPTY);
    return region == null ? null : delegates.get(region.id());
  }

  public Collection<ReadDelegate> all() {
    return delegates.values();
  }

  /// Reserves the Region's range until it is published or the claim is released.
  public synchronized void claim(Region region) {
    claims.put(region.id(), region.range());
  }

  /// Claims the range unless it overlaps another local Region.
  ///
  /// @param absorbed the Regions merged into this one, which may overlap
  public synchronized boolean tryClaim(Region region, List<Long> absorbed) {
    boolean free = absorbed.containsAll(overlapping(region));
    if (free) {
      claim(region);
    }
    return free;
  }

  /// The other local Regions whose range or claim overlaps this one.
  public synchronized Set<Long> overlapping(Region region) {
    var overlapping = overlapping(region.range());
    overlapping.remove(region.id());
    return overlapping;
  }

  /// The local Regions whose range or claim overlaps `range`, in the order of their ids.
  public synchronized Set<Long> overlapping(KeyRange range) {
    var overlapping = new TreeSet<Long>();
    var from = byStart.floorKey(range.start());
    for (var other : byStart.tailMap(from == null ? range.start() : from, true).values()) {
      if (!range.end().isEmpty() && other.range().start().compareTo(range.end()) >= 0) {
        break;
      }
      if (other.range().overlaps(range)) {
        overlapping.add(other.id());
      }
    }
    for (var claim : claims.entrySet()) {
      if (claim.getValue().overlaps(range)) {
        overlapping.add(claim.getKey());
      }
    }
    return overlapping;
  }

  /// Whether one local Region with an epoch version below `version` contains all of `keys`.
  public synchronized boolean isCoveredByOlderRegion(KeyRange keys, long version) {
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
  public synchronized List<Region> withNeighbors(Region region) {
    var result = new ArrayList<Region>();
    result.add(region);
    var before = byStart.lowerEntry(region.range().start());
    if (before != null && before.getValue().range().end().equals(region.range().start())) {
      addIfNewer(before.getValue(), region, result);
    }
    var after = byStart.get(region.range().end());
    if (after != null && !region.range().end().isEmpty()) {
      addIfNewer(after, region, result);
    }
    return result;
  }

  private static void addIfNewer(Region neighbor, Region region, List<Region> result) {
    if (neighbor.epoch().version() >= region.epoch().version()) {
      result.add(neighbor);
    }
  }

  /// The Regions that this store leads.
  public List<ReadDelegate> leaders() {
    return all().stream().filter(delegate -> delegate.role().isLeader()).toList();
  }
}
