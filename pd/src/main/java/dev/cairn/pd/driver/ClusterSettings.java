package dev.cairn.pd.driver;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.config.ConfigText;
import dev.cairn.base.env.Clock;
import dev.cairn.base.error.CairnException;
import dev.cairn.pd.cluster.Cluster;
import dev.cairn.pd.cluster.StoreMeta;
import dev.cairn.pd.config.LabelProperty;
import dev.cairn.pd.config.LiveSettings;
import dev.cairn.pd.config.PassingValues;
import dev.cairn.pd.config.ReplicationConfig;
import dev.cairn.pd.config.ScheduleConfig;
import dev.cairn.pd.meta.MetaStore;
import dev.cairn.pd.rule.Rule;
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

  private final Cluster cluster;
  private final LiveSettings<ScheduleConfig> schedule;
  private final PassingValues passing;
  private final LiveSettings<ReplicationConfig> replication;
  private final LiveSettings<LabelProperty> labels;
  private InForce inForce;

  /// The cached result of applying the TTL overrides to the persisted configuration.
  private record InForce(ScheduleConfig kept, Map<String, String> passing, ScheduleConfig config) {}

  ClusterSettings(
      MetaStore meta,
      Clock clock,
      Cluster cluster,
      ScheduleConfig schedule,
      ReplicationConfig replication) {
    this.cluster = cluster;
    this.schedule = new LiveSettings<>(meta, "schedule", schedule);
    this.passing = new PassingValues(meta, clock, "schedule-for-now");
    this.replication = new LiveSettings<>(meta, "replication", replication);
    this.labels = new LiveSettings<>(meta, "label-property", LabelProperty.NONE);
    this.inForce = new InForce(this.schedule.get(), Map.of(), this.schedule.get());
    tell();
  }

  /// Pushes the current settings to the store registry.
  void tell() {
    cluster.stores().giveUpAfter(schedule().maxStoreDownTime());
    var config = replication.get();
    cluster
        .stores()
        .demandLabels(config.strictlyMatchLabel() ? config.locationLabels() : List.of());
  }

  /// The effective schedule configuration, including TTL overrides.
  public ScheduleConfig schedule() {
    var kept = schedule.get();
    var over = passing.now();
    if (!kept.equals(inForce.kept) || !over.equals(inForce.passing)) {
      inForce = new InForce(kept, over, with(over));
    }
    return inForce.config;
  }

  private ScheduleConfig with(Map<String, String> over) {
    try {
      return schedule.with(over);
    } catch (CairnException e) {
      log.atWarn()
          .addKeyValue("settings", over)
          .setCause(e)
          .log("ignoring invalid TTL config overrides, probably written by another PD version");
      return schedule.get();
    }
  }

  /// The TTL overrides of [#schedule].
  public PassingValues passing() {
    return passing;
  }

  /// How Regions are replicated where no placement rule overrides it.
  public ReplicationConfig replication() {
    return replication.get().withMaxReplicas(cluster.maxReplicas());
  }

  /// The label properties.
  public LiveSettings<LabelProperty> labels() {
    return labels;
  }

  /// Whether the store has a `reject-leader` label.
  boolean rejectsLeaders(StoreMeta store) {
    return store.labels().stream()
        .anyMatch(label -> labels.get().rejectsLeaders(label.key(), label.value()));
  }

  /// The placement rule derived from the replication configuration; see [Rule#DEFAULT].
  Rule defaultRule() {
    var config = replication();
    return new Rule(
        Rule.DEFAULT,
        new Rule.Order(0, false),
        KeyRange.ALL,
        Rule.Role.VOTER,
        config.maxReplicas(),
        List.of(),
        new Rule.Location(config.locationLabels(), config.isolationLevel()));
  }

  /// The values of [#schedule] by key, without TTL overrides.
  public Map<String, Object> ofSchedule() {
    return ConfigText.toMap(schedule.get());
  }

  /// The values of [#replication] by key.
  public Map<String, Object> ofReplication() {
    return ConfigText.toMap(replication());
  }

  /// Applies `changes` (text values by key). If any is invalid, throws CairnException or
  /// [IllegalArgumentException] and changes nothing. Durable when this returns.
  public void change(Map<String, String> changes) {
    var ofSchedule = new HashMap<>(changes);
    var ofReplication = new HashMap<String, String>();
    for (String key : ofReplication().keySet()) {
      var value = ofSchedule.remove(key);
      if (value != null) {
        ofReplication.put(key, value);
      }
    }
    for (String key : ofSchedule.keySet()) {
      if (passing.now().containsKey(key)) {
        throw new IllegalArgumentException(
            "need to clean up TTL first for schedule.%s: it is overridden for another %d s with the value %s"
                .formatted(key, passing.left(key).toSeconds(), passing.now().get(key)));
      }
    }
    schedule.check(ofSchedule);
    int replicas = replication.with(ofReplication).maxReplicas();
    if (ofReplication.remove(MAX_REPLICAS) != null) {
      cluster.setMaxReplicas(replicas);
    }
    schedule.change(ofSchedule);
    replication.change(ofReplication);
    tell();
  }

  /// Overrides values of [#schedule] for a TTL; a zero TTL removes the overrides.
  public void change(Map<String, String> changes, Duration time) {
    schedule.check(changes);
    passing.put(changes, time);
    tell();
  }
}
