package dev.cairn.pd.schedule.driver;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.config.ConfigRecords;
import dev.cairn.base.config.ConfigText;
import dev.cairn.base.env.Clock;
import dev.cairn.base.error.CairnException;
import dev.cairn.pd.cluster.RaftCluster;
import dev.cairn.pd.cluster.StoreMeta;
import dev.cairn.pd.config.LabelProperty;
import dev.cairn.pd.config.OnlineConfig;
import dev.cairn.pd.config.ReplicationConfig;
import dev.cairn.pd.config.ScheduleConfig;
import dev.cairn.pd.config.TtlConfig;
import dev.cairn.pd.metadata.kv.MetaStore;
import dev.cairn.pd.schedule.rule.PlacementRule;
import dev.cairn.pd.schedule.scheduler.LeaderZone;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The cluster's online configuration as one set of keys: those of [ScheduleConfig], which can also
/// be overridden with a TTL, and those of [ReplicationConfig]. Not thread-safe.
public final class ClusterSettings {
  private static final Logger log = LoggerFactory.getLogger(ClusterSettings.class);
  private static final String MAX_REPLICAS = "max-replicas";
  private static final String LEADER_ZONE = "leader-zone";

  private final RaftCluster cluster;
  private final OnlineConfig<ScheduleConfig> schedule;
  private final TtlConfig ttlConfig;
  private final OnlineConfig<ReplicationConfig> replication;
  private final OnlineConfig<LabelProperty> labelProperties;

  /// `leader-zone` is stored in a group of its own.
  private final OnlineConfig<ReplicationConfig> leaderZone;

  private EffectiveConfig effective;
  private ReplicationConfig storedReplication;

  /// `storedReplication` with the keys that are stored apart. Cached, as every Region check reads
  /// it.
  private ReplicationConfig effectiveReplication;

  /// The cached result of applying the TTL overrides to the persisted configuration.
  private record EffectiveConfig(
      ScheduleConfig persisted, Map<String, String> ttlConfig, ScheduleConfig config) {}

  ClusterSettings(
      MetaStore meta,
      Clock clock,
      RaftCluster cluster,
      ScheduleConfig schedule,
      ReplicationConfig replication) {
    this.cluster = cluster;
    this.schedule = new OnlineConfig<>(meta, "schedule", schedule);
    this.ttlConfig = new TtlConfig(meta, clock, "schedule-for-now");
    this.replication = new OnlineConfig<>(meta, "replication", replication);
    this.leaderZone = new OnlineConfig<>(meta, LEADER_ZONE, replication);
    this.storedReplication = replication;
    this.effectiveReplication = replication;
    this.labelProperties = new OnlineConfig<>(meta, "label-property", LabelProperty.NONE);
    this.effective = new EffectiveConfig(this.schedule.get(), Map.of(), this.schedule.get());
    applyToStores();
  }

  /// Pushes the current settings to the store registry.
  void applyToStores() {
    cluster.stores().setMaxDownTime(schedule().maxStoreDownTime());
    var config = replication.get();
    cluster
        .stores()
        .requireLabels(config.strictlyMatchLabel() ? config.locationLabels() : List.of());
  }

  /// The effective schedule configuration, including TTL overrides.
  public ScheduleConfig schedule() {
    var persisted = schedule.get();
    var overrides = ttlConfig.active();
    if (!persisted.equals(effective.persisted) || !overrides.equals(effective.ttlConfig)) {
      effective = new EffectiveConfig(persisted, overrides, applyOverrides(overrides));
    }
    return effective.config;
  }

  private ScheduleConfig applyOverrides(Map<String, String> overrides) {
    try {
      return schedule.with(overrides);
    } catch (CairnException e) {
      log.atWarn()
          .addKeyValue("settings", overrides)
          .setCause(e)
          .log("ignoring invalid TTL config overrides, probably written by another PD version");
      return schedule.get();
    }
  }

  /// The TTL overrides of [#schedule].
  public TtlConfig ttlConfig() {
    return ttlConfig;
  }

  /// How Regions are replicated where no placement rule overrides it.
  public ReplicationConfig replication() {
    var stored = replication.get();
    var config = effectiveReplication;
    if (!stored.equals(storedReplication)
        || config.maxReplicas() != cluster.maxReplicas()
        || !config.leaderZone().equals(leaderZone())) {
      storedReplication = stored;
      effectiveReplication =
          ConfigRecords.copy(
              stored, Map.of("maxReplicas", cluster.maxReplicas(), "leaderZone", leaderZone()));
    }
    return effectiveReplication;
  }

  /// The zone that is preferred for leaders; empty for none.
  public String leaderZone() {
    return leaderZone.get().leaderZone();
  }

  /// The label properties.
  public OnlineConfig<LabelProperty> labelProperties() {
    return labelProperties;
  }

  /// Whether the store has a `reject-leader` label.
  boolean rejectsLeaders(StoreMeta store) {
    return store.labels().stream()
        .anyMatch(label -> labelProperties.get().rejectsLeaders(label.key(), label.value()));
  }

  /// The placement rule derived from the replication configuration; see [PlacementRule#DEFAULT].
  PlacementRule defaultRule() {
    var config = replication();
    return new PlacementRule(
        PlacementRule.DEFAULT,
        new PlacementRule.Priority(0, false),
        KeyRange.ALL,
        PlacementRule.Role.VOTER,
        config.maxReplicas(),
        List.of(),
        new PlacementRule.Location(config.locationLabels(), config.isolationLevel()));
  }

  /// The values of [#schedule] by key, without TTL overrides.
  public Map<String, Object> scheduleValues() {
    return ConfigText.toMap(schedule.get());
  }

  /// The values of [#replication] by key.
  public Map<String, Object> replicationValues() {
    return ConfigText.toMap(replication());
  }

  /// Applies `changes` (text values by key). If any is invalid, throws CairnException or
  /// [IllegalArgumentException] and changes nothing. Durable when this returns.
  public void update(Map<String, String> changes) {
    var scheduleChanges = new HashMap<>(changes);
    var replicationChanges = new HashMap<String, String>();
    for (String key : replicationValues().keySet()) {
      var value = scheduleChanges.remove(key);
      if (value != null) {
        replicationChanges.put(key, value);
      }
    }
    for (String key : scheduleChanges.keySet()) {
      if (ttlConfig.active().containsKey(key)) {
        throw new IllegalArgumentException(
            "need to clean up TTL first for schedule.%s: it is overridden for another %d s with the value %s"
                .formatted(
                    key, ttlConfig.remainingTtl(key).toSeconds(), ttlConfig.active().get(key)));
      }
    }
    schedule.validate(scheduleChanges);
    int replicas = replication.with(replicationChanges).maxReplicas();
    var zone = replicationChanges.remove(LEADER_ZONE);
    if (zone != null && !zone.equals(leaderZone())) {
      LeaderZone.requireStoreIn(zone, cluster.stores().all());
      leaderZone.update(Map.of(LEADER_ZONE, zone));
    }
    if (replicationChanges.remove(MAX_REPLICAS) != null) {
      cluster.setMaxReplicas(replicas);
    }
    schedule.update(scheduleChanges);
    replication.update(replicationChanges);
    applyToStores();
  }

  /// Overrides values of [#schedule] for a TTL; a zero TTL removes the overrides.
  public void update(Map<String, String> changes, Duration ttl) {
    schedule.validate(changes);
    ttlConfig.put(changes, ttl);
    applyToStores();
  }
}
