package dev.cairn.cli.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.config.ConfigText;
import dev.cairn.base.env.Env;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.error.CairnException;
import dev.cairn.pd.api.admission.MethodLimit;
import dev.cairn.pd.api.admission.MethodLimitRegistry;
import dev.cairn.pd.cluster.StoreTuning;
import dev.cairn.pd.config.LabelProperty;
import dev.cairn.pd.config.PdConfig;
import dev.cairn.pd.metadata.kv.MetaBatch;
import dev.cairn.pd.metadata.kv.MetaStore;
import dev.cairn.pd.schedule.scheduler.SchedulerController;
import dev.cairn.pd.schedule.scheduler.SchedulerType;
import dev.cairn.server.config.LiveSettings;
import dev.cairn.server.config.StoreServerConfig;
import dev.cairn.server.memory.MemoryPlan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Generates `docs/reference/configuration.md` from the configuration records and checks that it is
/// current. The prose is in the resource `configuration-template.md`.
final class ConfigurationPageTest {
  private static final String UPDATE_PROPERTY = "cairn.updateDocs";
  private static final Path PAGE = Path.of("../../docs/reference/configuration.md");
  private static final Path TEMPLATE = Path.of("src/test/resources/configuration-template.md");
  private static final long GIBIBYTE = 1L << 30;

  /// The group of an online configuration, or the group and name of a setting stored directly.
  private static final Pattern PERSISTED_SETTING =
      Pattern.compile("(?<=new OnlineConfig<>\\()[^,]+,[^,]+|(?<=MetaKeys\\.setting\\()[^)]+");

  private final Env env = SystemEnv.create();

  @Test
  void pageIsUpToDate(@TempDir Path dataDir) throws IOException {
    var rateLimits = new MethodLimitRegistry(new EmptyMetaStore(), env.clock(), Set.of());
    var page =
        ConfigTable.read(TEMPLATE)
            .replace("{store}\n", storeTables(dataDir))
            .replace("{pd}\n", pdTables())
            .replace("{schedulers}\n", schedulerTable())
            .replace("{store-tuning}\n", onlineOnlyTable(StoreTuning.DEFAULT))
            .replace("{label-property}\n", onlineOnlyTable(LabelProperty.NONE))
            .replace("{method-limit}\n", onlineOnlyTable(MethodLimit.NONE))
            .replace("{rate-limit-enabled}", String.valueOf(rateLimits.isEnabled()))
            .replace("{update-property}", UPDATE_PROPERTY);
    if (Boolean.getBoolean(UPDATE_PROPERTY)) {
      Files.writeString(PAGE, page);
    }
    assertThat(ConfigTable.read(PAGE))
        .withFailMessage(
            "docs/reference/configuration.md is out of date: run this test with -D%s=true to rewrite it",
            UPDATE_PROPERTY)
        .isEqualTo(page);
  }

  /// PD's online settings have no common record, so this finds them by how they are persisted.
  @Test
  void pageCoversEveryGroupOfSettingsThatPdPersists() throws IOException {
    try (var files = Files.walk(Path.of("../../servers/pd/src/main/java"))) {
      assertThat(
              files
                  .filter(Files::isRegularFile)
                  .flatMap(ConfigurationPageTest::persistedSettings)
                  .toList())
          .as("PD's persisted settings; add a new one to pageIsUpToDate and then to this list")
          .containsOnly(
              "ClusterSettings.java: meta, \"schedule\"",
              "ClusterSettings.java: meta, \"replication\"",
              "ClusterSettings.java: meta, \"label-property\"",
              "ClusterSettings.java: meta, LEADER_ZONE",
              "SchedulerController.java: meta, name",
              "MethodLimitRegistry.java: GROUP, ENABLE",
              "MethodLimitRegistry.java: GROUP, METHOD_PREFIX + method",
              "OnlineConfig.java: group, name",
              "MemberSettings.java: group, name",
              "TtlConfig.java: group, name");
    }
  }

  private static Stream<String> persistedSettings(Path file) {
    return PERSISTED_SETTING
        .matcher(ConfigTable.read(file))
        .results()
        .map(match -> file.getFileName() + ": " + match.group().strip().replaceAll("\\s+", " "));
  }

  private String storeTables(Path dataDir) {
    var memory = new MemoryPlan(8 * GIBIBYTE, 2 * GIBIBYTE, GIBIBYTE, 4 * GIBIBYTE);
    var settings =
        LiveSettings.open(env.disk(), StoreServerConfig.DEFAULT.withDataDir(dataDir), memory);
    return new ConfigTable(StoreServerConfig.DEFAULT, key -> tryChange(settings, key)).sections();
  }

  /// Resets `key` online and reports what the store did.
  private static String tryChange(LiveSettings settings, String key) {
    var reset = new HashMap<String, @Nullable String>();
    reset.put(key, null);
    try {
      return settings.change(reset).isEmpty() ? "yes" : "restart";
    } catch (CairnException e) {
      assertThat(e).hasMessageContaining("cannot be changed online");
      return "no";
    }
  }

  private static String pdTables() {
    var defaults = PdConfig.defaults();
    var online = new HashSet<String>();
    ConfigText.toMap(defaults.schedule()).keySet().forEach(key -> online.add("schedule." + key));
    ConfigText.toMap(defaults.replication())
        .keySet()
        .forEach(key -> online.add("replication." + key));
    return new ConfigTable(defaults, key -> online.contains(key) ? "yes" : "no").sections();
  }

  private String schedulerTable() {
    var schedulers = new SchedulerController(new EmptyMetaStore(), env.clock());
    var out = new StringBuilder(ConfigTable.HEADER);
    for (var type : SchedulerType.values()) {
      var name = type == SchedulerType.SCATTER_RANGE ? "scatter-range-NAME" : type.text();
      Record defaults = schedulers.add(name, Map.of()).settings().get();
      out.append(new ConfigTable(defaults, _ -> "yes").rows("`" + name + "` "));
    }
    return out.toString();
  }

  private static String onlineOnlyTable(Record defaults) {
    return new ConfigTable(defaults, _ -> "yes").sections();
  }

  /// The metadata of a new cluster. It discards writes.
  private static final class EmptyMetaStore implements MetaStore {
    @Override
    public byte @Nullable [] get(Key key) {
      return null;
    }

    @Override
    public List<Entry> range(KeyRange range, int limit) {
      return List.of();
    }

    @Override
    public void apply(MetaBatch batch) {}
  }
}
