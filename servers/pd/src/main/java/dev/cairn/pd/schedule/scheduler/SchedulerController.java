package dev.cairn.pd.schedule.scheduler;

import static dev.cairn.pd.schedule.operator.Operator.Kind.HOT_REGION;
import static dev.cairn.pd.schedule.operator.Operator.Kind.LEADER;
import static dev.cairn.pd.schedule.operator.Operator.Kind.REGION;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.cairn.base.env.Clock;
import dev.cairn.pd.config.OnlineConfig;
import dev.cairn.pd.metadata.kv.MetaBatch;
import dev.cairn.pd.metadata.kv.MetaKeys;
import dev.cairn.pd.metadata.kv.MetaStore;
import dev.cairn.pd.schedule.operator.Operator;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Manages and runs the enabled schedulers. Additions and removals are persisted; pauses are lost
/// when the PD leader changes. Not thread-safe.
public final class SchedulerController {
  private static final Logger log = LoggerFactory.getLogger(SchedulerController.class);

  private static final byte[] ON = "on".getBytes(UTF_8);
  private static final byte[] OFF = "off".getBytes(UTF_8);

  private final MetaStore meta;
  private final Clock clock;
  private final TreeMap<String, Scheduler> active = new TreeMap<>();
  private final Map<String, Pause> pauses = new HashMap<>();
  private final Map<String, SchedulerActivity> lastRuns = new HashMap<>();

  /// A scheduler's pause.
  ///
  /// @param startMillis when it began, by the wall clock
  /// @param endNanos when it ends, by the monotonic clock
  public record Pause(long startMillis, Duration length, long endNanos) {}

  /// Loads the enabled schedulers from `meta`.
  public SchedulerController(MetaStore meta, Clock clock) {
    this.meta = meta;
    this.clock = clock;
    var names = new TreeSet<String>();
    for (SchedulerType type : SchedulerType.values()) {
      if (type.isEnabledByDefault()) {
        names.add(type.text());
      }
    }
    for (var pair : meta.range(MetaKeys.SCHEDULERS, Integer.MAX_VALUE)) {
      var name = MetaKeys.name(pair.key());
      if (new String(pair.value(), UTF_8).equals("on")) {
        names.add(name);
      } else {
        names.remove(name);
      }
    }
    names.forEach(this::activate);
  }

  private void activate(String name) {
    try {
      active.put(name, create(name));
    } catch (IllegalArgumentException e) {
      // Enabled by another version of PD.
      log.atWarn()
          .addKeyValue("scheduler", name)
          .log("ignoring unknown scheduler, probably enabled by another PD version");
    }
  }

  private Scheduler create(String name) {
    var type = SchedulerType.of(name);
    return switch (type) {
      case BALANCE_HOT_REGION -> {
        var settings = settings(name, BalanceHotRegionConfig.DEFAULT);
        yield new Scheduler(
            name, Set.of(HOT_REGION), settings, new BalanceHotRegionScheduler(settings));
      }
      case BALANCE_LEADER ->
          new Scheduler(
              name,
              Set.of(LEADER),
              batchSettings(name, 4),
              new BalanceLeaderScheduler(type.baseName()));
      case BALANCE_REGION ->
          new Scheduler(
              name,
              Set.of(REGION),
              batchSettings(name, 1),
              new BalanceRegionScheduler(type.baseName()));
      case EVICT_LEADER -> {
        var settings = settings(name, StoreListConfig.NONE);
        yield new Scheduler(name, Set.of(LEADER), settings, new EvictLeaderScheduler(settings));
      }
      case EVICT_SLOW_STORE ->
          conditionalEvictScheduler(type, settings(name, EvictSlowStoreConfig.DEFAULT));
      case EVICT_STOPPING_STORE ->
          conditionalEvictScheduler(type, settings(name, EvictStoppingStoreConfig.DEFAULT));
      case GRANT_HOT_REGION -> {
        var settings = settings(name, GrantHotRegionConfig.NONE);
        yield new Scheduler(
            name, Set.of(HOT_REGION), settings, new GrantHotRegionScheduler(settings));
      }
      case GRANT_LEADER -> {
        var settings = settings(name, StoreListConfig.NONE);
        yield new Scheduler(name, Set.of(LEADER), settings, new GrantLeaderScheduler(settings));
      }
      case LABEL ->
          new Scheduler(name, Set.of(LEADER), batchSettings(name, 1), new LabelScheduler());
      case SCATTER_RANGE -> {
        var settings = settings(name, ScatterRangeConfig.ALL);
        var strategy = new ScatterRangeScheduler(SchedulerType.rangeOf(name), settings, clock);
        var kinds = Set.of(LEADER, REGION);
        yield new Scheduler(name, kinds, settings, strategy);
      }
      case SHUFFLE_HOT_REGION -> {
        var settings = settings(name, new ShuffleHotRegionConfig(1));
        yield new Scheduler(
            name, Set.of(HOT_REGION), settings, new ShuffleHotRegionScheduler(settings));
      }
      case SHUFFLE_LEADER ->
          new Scheduler(name, Set.of(LEADER), batchSettings(name, 1), new ShuffleLeaderScheduler());
      case SHUFFLE_REGION ->
          new Scheduler(name, Set.of(REGION), batchSettings(name, 1), new ShuffleRegionScheduler());
    };
  }

  private <T extends Record & SchedulerConfig> OnlineConfig<T> settings(String name, T defaults) {
    return new OnlineConfig<>(meta, name, defaults);
  }

  private OnlineConfig<BatchSchedulerConfig> batchSettings(String name, int defaults) {
    return settings(name, new BatchSchedulerConfig(defaults));
  }

  private Scheduler conditionalEvictScheduler(
      SchedulerType type, OnlineConfig<? extends EvictionCondition> settings) {
    return new Scheduler(
        type.text(),
        Set.of(LEADER),
        settings,
        new ConditionalEvictScheduler(settings, clock, type.baseName()));
  }

  /// The names of the enabled schedulers.
  public Set<String> names() {
    return Set.copyOf(active.keySet());
  }

  /// The enabled scheduler with that name, or null.
  public @Nullable Scheduler get(String name) {
    return active.get(name);
  }

  /// Enables a scheduler with `settings` (text values by key), or only updates them if it is
  /// already enabled. Durable when this returns. An invalid name or setting throws and changes
  /// nothing.
  public Scheduler add(String name, Map<String, String> settings) {
    var existing = active.get(name);
    var scheduler = existing == null ? create(name) : existing;
    scheduler.settings().validate(settings);
    if (existing == null) {
      meta.apply(new MetaBatch().put(MetaKeys.scheduler(name), ON));
      active.put(name, scheduler);
      log.atInfo().addKeyValue("scheduler", name).log("scheduler added");
    }
    scheduler.settings().update(settings);
    return scheduler;
  }

  /// Adds a store to a scheduler's store list, enabling the scheduler if needed. Durable when this
  /// returns.
  public void addStore(String name, long store) {
    var existing = active.get(name);
    var stores = storeListOf(existing == null ? create(name) : existing);
    add(name, Map.of("stores", stores.with(store, true)));
  }

  /// Removes a store from a scheduler's store list, and the scheduler with its last store. Returns
  /// whether the store was listed.
  public boolean removeStore(String name, long store) {
    var scheduler = active.get(name);
    if (scheduler == null || !storeListOf(scheduler).ids().contains(store)) {
      return false;
    }
    scheduler.settings().update(Map.of("stores", storeListOf(scheduler).with(store, false)));
    return !storeListOf(scheduler).stores().isEmpty() || remove(name);
  }

  private static StoreListConfig storeListOf(Scheduler scheduler) {
    if (scheduler.settings().get() instanceof StoreListConfig stores) {
      return stores;
    }
    throw new IllegalArgumentException(scheduler.name() + " does not take a list of stores");
  }

  /// Disables a scheduler, resets its settings and ends its pause. Returns false if it is not
  /// enabled. Durable when this returns.
  public boolean remove(String name) {
    var scheduler = active.get(name);
    if (scheduler == null) {
      return false;
    }
    var key = MetaKeys.scheduler(name);
    var batch = new MetaBatch();
    meta.apply(
        SchedulerType.of(name).isEnabledByDefault() ? batch.put(key, OFF) : batch.delete(key));
    scheduler.settings().reset();
    active.remove(name);
    pauses.remove(name);
    lastRuns.remove(name);
    log.atInfo().addKeyValue("scheduler", name).log("scheduler removed");
    return true;
  }

  /// Pauses one scheduler, or `all`, for `time`; zero resumes. Returns false if it is not enabled.
  public boolean pause(String name, Duration time) {
    if (!name.equals("all") && !active.containsKey(name)) {
      return false;
    }
    var names = name.equals("all") ? List.copyOf(active.keySet()) : List.of(name);
    for (String schedulerName : names) {
      pauses.put(
          schedulerName,
          new Pause(clock.wallMillis(), time, clock.monotonicNanos() + time.toNanos()));
    }
    return true;
  }

  public boolean isPaused(String name) {
    return currentPause(name) != null;
  }

  /// The scheduler's pause, or null if it is not paused.
  public @Nullable Pause currentPause(String name) {
    var pause = pauses.get(name);
    return pause != null && clock.monotonicNanos() - pause.endNanos() < 0 ? pause : null;
  }

  /// The names of the default schedulers that have been removed.
  public List<String> disabledNames() {
    return Arrays.stream(SchedulerType.values())
        .filter(type -> type.isEnabledByDefault() && !active.containsKey(type.text()))
        .map(SchedulerType::text)
        .toList();
  }

  /// What the scheduler is doing, as of its last run.
  public SchedulerActivity activity(String name, boolean isHalted) {
    if (!active.containsKey(name)) {
      return SchedulerActivity.DISABLED;
    } else if (isHalted) {
      return SchedulerActivity.HALTED;
    } else if (isPaused(name)) {
      return SchedulerActivity.PAUSED;
    }
    return lastRuns.getOrDefault(name, SchedulerActivity.NOT_RUN);
  }

  /// Whether a scheduler forbids transferring leaders to the store.
  public boolean blocksLeaderTransferIn(long store) {
    return active.values().stream()
        .anyMatch(scheduler -> scheduler.strategy().blocksLeaderTransferIn(store));
  }

  /// Whether a scheduler forbids transferring leaders away from the store.
  public boolean blocksLeaderTransferOut(long store) {
    return active.values().stream()
        .anyMatch(scheduler -> scheduler.strategy().blocksLeaderTransferOut(store));
  }

  /// Runs each scheduler and passes its operators to `start`. Returns the number started.
  public int run(SchedulerClusterView view, Predicate<Operator> start) {
    int started = 0;
    for (Scheduler scheduler : active.values()) {
      if (!isPaused(scheduler.name())) {
        started += runBatch(scheduler, view, start);
      }
    }
    return started;
  }

  private int runBatch(Scheduler scheduler, SchedulerClusterView view, Predicate<Operator> start) {
    var first = runOnce(scheduler, view, start);
    lastRuns.put(scheduler.name(), first);
    if (first != SchedulerActivity.SCHEDULING) {
      return 0;
    }
    int started = 1;
    while (started < scheduler.settings().get().batch()
        && runOnce(scheduler, view, start) == SchedulerActivity.SCHEDULING) {
      started++;
    }
    return started;
  }

  /// Skips hot Region balancing while grant-hot-region is enabled, as they would undo each other.
  private SchedulerActivity runOnce(
      Scheduler scheduler, SchedulerClusterView view, Predicate<Operator> start) {
    if (scheduler.name().equals(SchedulerType.BALANCE_HOT_REGION.text())
        && active.containsKey(SchedulerType.GRANT_HOT_REGION.text())) {
      return SchedulerActivity.OVERRULED;
    }
    if (scheduler.kinds().stream().noneMatch(view::hasCapacity)) {
      return SchedulerActivity.AT_SCHEDULE_LIMIT;
    }
    var operator = scheduler.strategy().schedule(view);
    if (operator == null) {
      return SchedulerActivity.IDLE;
    }
    return start.test(operator) ? SchedulerActivity.SCHEDULING : SchedulerActivity.AT_STORE_LIMIT;
  }
}
