package dev.cairn.pd.driver;

import dev.cairn.base.bytes.Key;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.operator.Order;
import dev.cairn.pd.operator.SplitPolicy;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;

/// A job that splits Regions at given keys. Each round splits every Region that contains such keys,
/// and the next round retries the rest. A key that already starts a Region is done.
///
/// Not thread-safe.
public final class SplitWish implements Wish {
  private static final int KEYS_AT_ONCE = 1024;

  private final Driver driver;
  private final TreeSet<Key> left;
  private final int all;
  private final TreeSet<Key> done = new TreeSet<>();
  private final Map<Long, Long> triedAtVersion = new HashMap<>();

  /// Creates a job for `keys`, which may contain duplicates.
  public SplitWish(Driver driver, Collection<Key> keys) {
    this.driver = driver;
    this.left = new TreeSet<>(keys);
    this.all = left.size();
  }

  @Override
  public List<Order> pursue() {
    var groups = new LinkedHashMap<Long, Group>();
    for (Key key : List.copyOf(left)) {
      var region = driver.regionOf(key);
      if (region == null) {
        continue;
      }
      if (region.region().range().start().equals(key)) {
        left.remove(key);
        done.add(key);
      } else {
        groups.computeIfAbsent(region.id(), _ -> new Group(region, new ArrayList<>())).add(key);
      }
    }
    var orders = new ArrayList<Order>();
    for (Group group : groups.values()) {
      long id = group.region.id();
      Long version = group.region.region().epoch().version();
      if (!version.equals(triedAtVersion.put(id, version))
          && driver.split(id, SplitPolicy.USE_KEYS, group.keys) instanceof WishOutcome.Taken taken
          && taken.order() != null) {
        orders.add(taken.order());
      }
    }
    return orders;
  }

  @Override
  public boolean isDone() {
    return left.isEmpty();
  }

  @Override
  public boolean isUnderWay() {
    for (Key key : left) {
      var region = driver.regionOf(key);
      if (region != null && triedAtVersion.containsKey(region.id()) && driver.isBusy(region.id())) {
        return true;
      }
    }
    return false;
  }

  @Override
  public void newRound() {
    triedAtVersion.clear();
  }

  @Override
  public int percentage() {
    return all == 0 ? 0 : 100 - left.size() * 100 / all;
  }

  /// The ids of the Regions that start at the finished keys, in key order.
  public List<Long> regions() {
    // Looked up only now, because a later split changes the id of the Region that starts at a key.
    return done.stream()
        .map(driver::regionOf)
        .filter(Objects::nonNull)
        .map(RegionInfo::id)
        .distinct()
        .toList();
  }

  private record Group(RegionInfo region, List<Key> keys) {
    void add(Key key) {
      if (keys.size() < KEYS_AT_ONCE) {
        keys.add(key);
      }
    }
  }
}
