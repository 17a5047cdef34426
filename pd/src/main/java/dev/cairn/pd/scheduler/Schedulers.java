package dev.cairn.pd.scheduler;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.cairn.base.env.Clock;
import dev.cairn.pd.config.LiveSettings;
import dev.cairn.pd.meta.MetaBatch;
import dev.cairn.pd.meta.MetaKeys;
import dev.cairn.pd.meta.MetaStore;
import dev.cairn.pd.operator.Operator;
import java.time.Duration;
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
public final class Schedulers {
  private static final Logger log = LoggerFactory.getLogger(Schedulers.class);

  private static final byte[] ON = "on".getBytes(UTF_8);
  private static final byte[] OFF = "off".getBytes(UTF_8);

  private final MetaStore meta;
  private final Clock clock;
  private final TreeMap<String, Scheduler> active = new TreeMap<>();
  private final Map<String, Long> pausedUntilNanos = new HashMap<>();

  /// Loads the enabled schedulers from `meta`.
  public Schedulers(MetaStore meta, Clock clock) {
    this.meta = meta;
    this.clock = clock;
    var names = new TreeSet<String>();
    for (SchedulerType type : SchedulerType.values()) {
      if (type.isUsual()) {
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
      active.put(name, make(name));
    } catch (IllegalArgumentException e) {
      // Enabled by another version of PD.
      log.atWarn()
          .addKeyValue("scheduler", name)
          .log("ignoring unknown scheduler, probably enabled by another PD version");
    }
  }

  private Scheduler make(String name) {
    var type = SchedulerType.of(name);
    return switch (type) {
      case BALANCE_HOT_REGION -> {
        var settings = settings(name, HotSettings.DEFAULT);
        yield hot(name, settings, new BalanceHotRegion(settings));
      }
      case BALANCE_LEADER -> leader(name, batch(name, 4), new BalanceLeader(type.stem()));
      case BALANCE_REGION -> region(name, batch(name, 1), new BalanceRegion(type.stem()));
      case EVICT_LEADER -> {
        var settings = settings(name, ChosenStores.NONE);
        yield leader(name, settings, new EvictLeader(settings));
      }
      case EVICT_SLOW_STORE -> evicting(type, settings(name, SlowStore.DEFAULT));
      case EVICT_STOPPING_STORE -> evicting(type, settings(name, StoppingStore.DEFAULT));
      case GRANT_HOT_REGION -> {
        var settings = settings(name, HotHome.NONE);
        yield hot(name, settings, new GrantHotRegion(settings));
      }
      case GRANT_LEADER -> {
        var settings = settings(name, ChosenStores.NONE);
        yield leader(name, settings, new GrantLeader(settings));
      }
      case LABEL -> leader(name, batch(name, 1), new Label());
      case SCATTER_RANGE -> {
        var settings = settings(name, KeySpan.ALL);
        var search = new ScatterRange(SchedulerType.rangeOf(name), settings, clock);
        var kinds = Set.of(Operator.Kind.LEADER, Operator.Kind.REGION);
        yield new Scheduler(name, kinds, settings, search);
      }
      case SHUFFLE_HOT_REGION -> {
        var settings = settings(name, new Limit(1));
        yield hot(name, settings, new ShuffleHotRegion(settings));
      }
      case SHUFFLE_LEADER -> leader(name, batch(name, 1), new ShuffleLeader());
      case SHUFFLE_REGION -> region(name, batch(name, 1), new ShuffleRegion());
    };
  }

  private <T extends Record & Pace> LiveSettings<T> settings(String name, T usual) {
    return new LiveSettings<>(meta, name, usual);
  }

  private LiveSettings<Batch> batch(String name, int usual) {
    return settings(name, new Batch(usual));
  }

  private Scheduler evicting(SchedulerType type, LiveSettings<? extends Reported> settings) {
    return leader(type.text(), settings, new EvictReportedStore(settings, clock, type.stem()));
  }

  private static Scheduler leader(
      String name, LiveSettings<? extends Pace> settings, Search search) {
    return new Scheduler(name, Set.of(Operator.Kind.LEADER), settings, search);
  }

  private static Scheduler region(
      String name, LiveSettings<? extends Pace> settings, Search search) {
    return new Scheduler(name, Set.of(Operator.Kind.REGION), settings, search);
  }

  private static Scheduler hot(String name, LiveSettings<? extends Pace> settings, Search search) {
    return new Scheduler(name, Set.of(Operator.Kind.HOT_REGION), settings, search);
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
    var present = active.get(name);
    var scheduler = present == null ? make(name) : present;
    scheduler.settings().check(settings);
    if (present == null) {
      meta.apply(new MetaBatch().put(MetaKeys.scheduler(name), ON));
      active.put(name, scheduler);
      log.atInfo().addKeyValue("scheduler", name).log("scheduler added");
    }
    scheduler.settings().change(settings);
    return scheduler;
  }

  /// Adds a store to a scheduler's store list, enabling the scheduler if needed. Durable when this
  /// returns.
  public void choose(String name, long store) {
    var present = active.get(name);
    var stores = chosen(present == null ? make(name) : present);
    add(name, Map.of("stores", stores.with(store, true)));
  }

  /// Removes a store from a scheduler's store list, and the scheduler with its last store. Returns
  /// whether the store was listed.
  public boolean unchoose(String name, long store) {
    var scheduler = active.get(name);
    if (scheduler == null || !chosen(scheduler).ids().contains(store)) {
      return false;
    }
    scheduler.settings().change(Map.of("stores", chosen(scheduler).with(store, false)));
    return !chosen(scheduler).stores().isEmpty() || remove(name);
  }

  private static ChosenStores chosen(Scheduler scheduler) {
    if (scheduler.settings().get() instanceof ChosenStores stores) {
      return stores;
    }
    throw new IllegalArgumentException(scheduler.name() + " does not take a list of stores");
  }

  /// Disables a scheduler and resets its settings. Returns false if it is not enabled. Durable when
  /// this returns.
  public boolean remove(String name) {
    var scheduler = active.get(name);
    if (scheduler == null) {
      return false;
    }
    var key = MetaKeys.scheduler(name);
    var batch = new MetaBatch();
    meta.apply(SchedulerType.of(name).isUsual() ? batch.put(key, OFF) : batch.delete(key));
    scheduler.settings().reset();
    active.remove(name);
    log.atInfo().addKeyValue("scheduler", name).log("scheduler removed");
    return true;
  }

  /// Pauses one scheduler, or `all`, for `time`; zero resumes. Returns false if it is not enabled.
  public boolean pause(String name, Duration time) {
    if (!name.equals("all") && !active.containsKey(name)) {
      return false;
    }
    var names = name.equals("all") ? List.copyOf(active.keySet()) : List.of(name);
    for (String one : names) {
      pausedUntilNanos.put(one, clock.monotonicNanos() + time.toNanos());
    }
    return true;
  }

  public boolean isPaused(String name) {
    var until = pausedUntilNanos.get(name);
    return until != null && clock.monotonicNanos() - until < 0;
  }

  /// Whether a scheduler forbids transferring leaders to the store.
  public boolean keepLeadersFrom(long store) {
    return active.values().stream().anyMatch(one -> one.search().keepsLeadersFrom(store));
  }

  /// Whether a scheduler forbids transferring leaders away from the store.
  public boolean keepLeadersOn(long store) {
    return active.values().stream().anyMatch(one -> one.search().keepsLeadersOn(store));
  }

  /// Runs each scheduler and passes its operators to `start`. Returns the number started.
  public int run(ClusterView view, Predicate<Operator> start) {
    int started = 0;
    for (Scheduler scheduler : active.values()) {
      for (int i = 0; i < scheduler.settings().get().batch(); i++) {
        var operator = mayAct(scheduler, view) ? scheduler.search().next(view) : null;
        if (operator == null || !start.test(operator)) {
          break;
        }
        started++;
      }
    }
    return started;
  }

  /// Skips hot Region balancing while grant-hot-region is enabled, as they would undo each other.
  private boolean mayAct(Scheduler scheduler, ClusterView view) {
    boolean overruled =
        scheduler.name().equals(SchedulerType.BALANCE_HOT_REGION.text())
            && active.containsKey(SchedulerType.GRANT_HOT_REGION.text());
    return !overruled
        && !isPaused(scheduler.name())
        && scheduler.kinds().stream().anyMatch(view::hasRoom);
  }
}
