package dev.cairn.base.config;

import static dev.cairn.base.config.Online.Effect.AFTER_RESTART;
import static dev.cairn.base.config.Online.Effect.AT_ONCE;
import static dev.cairn.base.config.Online.Effect.NEVER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

/// Declared defaults, copies and extensions.
final class ConfigRecordsTest {
  record Pool(@Default("1") int threads, @Default("8") int tasks) {}

  record PoolMemory(@Default("1KiB") ByteSize memory) {}

  record Extension(@Default("false") boolean verbose, PoolMemory pool) implements ConfigExtension {}

  record Root(@Default("a") String name, @Default("threads=2") Pool pool, Extension extension) {}

  private static final Root DEFAULT = ConfigRecords.defaults(Root.class);
  private static final Root CHANGED =
      new Root("a", new Pool(3, 8), new Extension(true, new PoolMemory(ByteSize.ofMib(2))));
  private static final String CHANGED_TOML =
      """
      name = "a"
      verbose = true

      [pool]
      threads = 3
      tasks = 8
      memory = "2MiB"
      """;

  private static Root read(String toml) {
    return ConfigBinder.bind(DEFAULT, ConfigSource.toml("f", toml));
  }

  @Test
  void defaultsComeFromTheDeclarations() {
    assertThat(DEFAULT)
        .isEqualTo(
            new Root("a", new Pool(2, 8), new Extension(false, new PoolMemory(ByteSize.ofKib(1)))));
  }

  @Test
  void aWrongDeclarationIsNamed() {
    record Missing(int count) {}
    record Invalid(@Default("many") int count) {}
    record Repeated(boolean verbose, Extension extension) {}
    assertThatThrownBy(() -> ConfigRecords.defaults(Missing.class))
        .hasMessageStartingWith("Missing.count has no @Default");
    assertThatThrownBy(() -> ConfigRecords.defaults(Invalid.class))
        .hasMessageContaining("Invalid.count expects a whole number");
    assertThatThrownBy(() -> ConfigText.toMap(new Repeated(true, DEFAULT.extension())))
        .hasMessageContaining("repeats the key verbose");
  }

  @Test
  void aCopyKeepsTheOtherComponentsAndRefusesAnUnknownOne() {
    assertThat(ConfigRecords.copy(CHANGED, Map.of("name", "b")))
        .isEqualTo(new Root("b", CHANGED.pool(), CHANGED.extension()));
    assertThatThrownBy(() -> ConfigRecords.copy(CHANGED, Map.of("title", "b")))
        .hasMessageStartingWith("Root has no component [title]");
  }

  @Test
  void anExtensionIsReadFromTheTablesOfItsOwner() {
    var dialect = new ConfigDialect<>(Root.class, Map.of());
    var flags =
        ConfigSource.flags(
            List.of(
                new ConfigSource.Flag("--set", "verbose", "true"),
                new ConfigSource.Flag("--set", "pool.threads", "3"),
                new ConfigSource.Flag("--set", "pool.memory", "2MiB")));
    for (var source : List.of(ConfigSource.toml("f", CHANGED_TOML), flags)) {
      assertThat(dialect.bind(DEFAULT, new ArrayList<>(), source)).isEqualTo(CHANGED);
    }
  }

  @Test
  void anExtensionIsWrittenToTheTablesOfItsOwner() {
    assertThat(ConfigText.toToml(CHANGED)).isEqualTo(CHANGED_TOML);
    assertThat(ConfigText.toJson(CHANGED))
        .isEqualTo(
            "{\"name\":\"a\",\"pool\":{\"threads\":3,\"tasks\":8,\"memory\":\"2MiB\"},\"verbose\":true}");
  }

  @Test
  void aKeyChangesOnlineAsItOrItsTableDeclares() {
    record Table(int plain, @Online(AT_ONCE) int own) {}
    record Declared(Table first, @Online(NEVER) Table second) {}
    assertThat(KeyNames.onlineEffects(Declared.class))
        .containsEntry("first.plain", AFTER_RESTART)
        .containsEntry("second.plain", NEVER)
        .containsEntry("second.own", AT_ONCE);
  }

  @Test
  void aPackageReadsTheCurrentVersionOfItsRecord() {
    var config = new AtomicReference<>(DEFAULT);
    var settings = Settings.of(config::get);
    assertThat(settings.get(PoolMemory.class)).isEqualTo(Settings.DEFAULTS.get(PoolMemory.class));
    config.set(CHANGED);
    assertThat(settings.get(PoolMemory.class).memory()).isEqualTo(ByteSize.ofMib(2));
    assertThatThrownBy(() -> settings.get(LogFileConfig.class))
        .hasMessageContaining("LogFileConfig must be named exactly once");
  }

  @Test
  void aProblemInASharedTableIsReportedOnce() {
    assertThatThrownBy(() -> read("[pool]\nmemroy = 1"))
        .hasMessage("f:2: unknown key 'pool.memroy'; did you mean 'pool.memory'?");
    assertThatThrownBy(() -> read("pool = 1")).hasMessage("f:1: 'pool' expects a table");
  }

  @Test
  void neitherTheExtensionNorAQuotedPathIsAKey() {
    assertThatThrownBy(() -> read("[extension]")).hasMessage("f:1: unknown key 'extension'");
    assertThatThrownBy(() -> read("'pool.tasks' = 1")).hasMessageContaining("unknown key");
  }
}
