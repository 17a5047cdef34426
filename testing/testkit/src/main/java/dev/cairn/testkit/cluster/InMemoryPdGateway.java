package dev.cairn.testkit.cluster;

import dev.cairn.base.format.FormatLevel;
import dev.cairn.engine.replicated.Region;
import dev.cairn.store.pd.PdGateway;
import dev.cairn.store.pd.PeerReport;
import dev.cairn.store.pd.RegionBuckets;
import dev.cairn.store.pd.RegionReport;
import dev.cairn.store.pd.RegionScheduleCommand;
import dev.cairn.store.pd.SplitRegionIds;
import dev.cairn.store.pd.StoreReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/// A fake PD that keeps each Region's latest heartbeat and sends the commands that a test gives it.
/// For tests only.
final class InMemoryPdGateway implements PdGateway {
  static final long CLUSTER = 7;

  private final AtomicLong ids = new AtomicLong(100);
  private final AtomicBoolean bootstrapped = new AtomicBoolean();
  private final Map<Long, RegionReport> reports = new ConcurrentHashMap<>();
  private final Map<Long, RegionBuckets> buckets = new ConcurrentHashMap<>();
  private final Map<Long, Region> regions = new ConcurrentHashMap<>();
  private final List<CommandListener> listeners = new CopyOnWriteArrayList<>();
  private final AtomicLong regionLookups = new AtomicLong();
  private volatile boolean dropsHeartbeats;
  private volatile FormatLevel formatLevel = FormatLevel.SUPPORTED;

  void setFormatLevel(FormatLevel level) {
    formatLevel = level;
  }

  void sendCommand(RegionScheduleCommand command) {
    listeners.forEach(listener -> listener.onCommand(command));
  }

  /// The listener of the most recently started store.
  CommandListener lastListener() {
    return listeners.getLast();
  }

  /// Sets whether Region heartbeats are dropped.
  void dropHeartbeats(boolean drop) {
    dropsHeartbeats = drop;
  }

  /// The number of asynchronous Region lookups so far.
  long regionLookups() {
    return regionLookups.get();
  }

  Optional<RegionReport> report(long region) {
    return Optional.ofNullable(reports.get(region));
  }

  @Override
  public void storeHeartbeat(StoreReport report) {}

  @Override
  public void storeHeartbeat(StoreReport report, List<PeerReport> peers) {}

  @Override
  public void regionHeartbeat(RegionReport report) {
    if (dropsHeartbeats) {
      return;
    }
    reports.merge(
        report.region().id(),
        report,
        (old, now) ->
            now.region().epoch().isOlderThan(old.region().epoch()) || now.term() < old.term()
                ? old
                : now);
    regions.put(report.region().id(), report(report.region().id()).orElseThrow().region());
  }

  @Override
  public void reportBuckets(RegionBuckets report) {
    buckets.put(report.region(), report);
  }

  /// The latest buckets of a Region.
  Optional<RegionBuckets> buckets(long region) {
    return Optional.ofNullable(buckets.get(region));
  }

  @Override
  public void setCommandListener(CommandListener listener) {
    listeners.add(listener);
  }

  @Override
  public void getRegionAsync(long id, Consumer<Optional<Region>> callback) {
    callback.accept(region(id));
    regionLookups.incrementAndGet();
  }

  @Override
  public void askSplit(Region region, int count, Consumer<List<SplitRegionIds>> callback) {
    var given = new ArrayList<SplitRegionIds>();
    for (int i = 0; i < count; i++) {
      long id = allocateId();
      given.add(new SplitRegionIds(id, region.peers().stream().map(_ -> allocateId()).toList()));
    }
    callback.accept(given);
  }

  @Override
  public void reportSplit(List<Region> parts) {}

  @Override
  public Optional<Region> region(long id) {
    return Optional.ofNullable(regions.get(id));
  }

  @Override
  public FormatLevel formatLevel() {
    return formatLevel;
  }

  @Override
  public long clusterId() {
    return CLUSTER;
  }

  @Override
  public long allocateId() {
    return ids.incrementAndGet();
  }

  @Override
  public boolean isBootstrapped() {
    return bootstrapped.get();
  }

  @Override
  public boolean bootstrap(long store, Region first) {
    if (!bootstrapped.compareAndSet(false, true)) {
      return false;
    }
    regions.put(first.id(), first);
    return true;
  }
}
