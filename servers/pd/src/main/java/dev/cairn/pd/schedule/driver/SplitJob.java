package dev.cairn.pd.schedule.driver;

import dev.cairn.base.bytes.Key;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.schedule.operator.ScheduleCommand;
import dev.cairn.pd.schedule.operator.SplitPolicy;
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
public final class SplitJob implements RegionJob {
  private static final int KEYS_PER_SPLIT_MAX = 1024;

  private final PlacementDriver driver;
  private final TreeSet<Key> remaining;
  private final int total;
  private final TreeSet<Key> done = new TreeSet<>();
  private final Map<Long, Long> triedAtVersion = new HashMap<>();

  /// Creates a job for `keys`, which may contain duplicates.
  public SplitJob(PlacementDriver driver, Collection<Key> keys) {
    this.driver = driver;
    this.remaining = new TreeSet<>(keys);
    this.total = remaining.size();
  }

  @Override
  public List<ScheduleCommand> advance() {
    var groups = new LinkedHashMap<Long, RegionSplitKeys>();
    for (Key key : List.copyOf(remaining)) {
      var region = driver.regionOf(key);
      if (region == null) {
        continue;
      }
      if (region.region().range().start().equals(key)) {
        remaining.remove(key);
        done.add(key);
      } else {
        groups
            .computeIfAbsent(region.id(), _ -> new RegionSplitKeys(region, new ArrayList<>()))
            .add(key);
      }
    }
    var commands = new ArrayList<ScheduleCommand>();
    for (RegionSplitKeys group : groups.values()) {
      long id = group.region.id();
      Long version = group.region.region().epoch().version();
      if (!version.equals(triedAtVersion.put(id, version))
          && driver.split(id, SplitPolicy.USE_KEYS, group.keys)
              instanceof OperatorRequestResult.Accepted accepted
          && accepted.command() != null) {
        commands.add(accepted.command());
      }
    }
    return commands;
  }

  @Override
  public boolean isDone() {
    return remaining.isEmpty();
  }

  @Override
  public boolean isRoundInProgress() {
    for (Key key : remaining) {
      var region = driver.regionOf(key);
      if (region != null
          && triedAtVersion.containsKey(region.id())
          && driver.hasOperator(region.id())) {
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
  public int finishedPercentage() {
    return total == 0 ? 0 : 100 - remaining.size() * 100 / total;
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

  private record RegionSplitKeys(RegionInfo region, List<Key> keys) {
    void add(Key key) {
      if (keys.size() < KEYS_PER_SPLIT_MAX) {
        keys.add(key);
      }
    }
  }
}
