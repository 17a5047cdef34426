package dev.cairn.base.config;

import static dev.cairn.base.config.Online.Effect.AFTER_RESTART;
import static dev.cairn.base.config.Online.Effect.AT_ONCE;
import static dev.cairn.base.config.Online.Effect.NEVER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

/// Declared defaults, copies and the lookup of tables.
final class ConfigRecordsTest {
  record Pool(
      @Default("1") int threads, @Default("8") int tasks, @Default("1KiB") ByteSize memory) {}

  record Root(@Default("a") String name, @Default("threads=2") Pool pool) {}

  private static final Root DEFAULT = ConfigRecords.defaults(Root.class);
  private static final Root CHANGED = new Root("a", new Pool(3, 8, ByteSize.ofMib(2)));

  private static Root read(String toml) {
    return ConfigBinder.bind(DEFAULT, ConfigSource.toml("f", toml));
  }

  @Test
  void defaultsComeFromTheDeclarations() {
    assertThat(DEFAULT).isEqualTo(new Root("a", new Pool(2, 8, ByteSize.ofKib(1))));
  }

  @Test
  void aWrongDeclarationIsNamed() {
    record Missing(int count) {}
    record Invalid(@Default("many") int count) {}
    assertThatThrownBy(() -> ConfigRecords.defaults(Missing.class))
        .hasMessageStartingWith("Missing.count has no @Default");
    assertThatThrownBy(() -> ConfigRecords.defaults(Invalid.class))
        .hasMessageContaining("Invalid.count expects a whole number");
  }

  @Test
  void aCopyKeepsTheOtherComponentsAndRefusesAnUnknownOne() {
    assertThat(ConfigRecords.copy(CHANGED, Map.of("name", "b")))
        .isEqualTo(new Root("b", CHANGED.pool()));
    assertThatThrownBy(() -> ConfigRecords.copy(CHANGED, Map.of("title", "b")))
        .hasMessageStartingWith("Root has no component [title]");
  }

  @Test
  void aCopyTakesKeysAsText() {
    assertThat(ConfigRecords.with(DEFAULT, "pool.threads=3,pool.memory=2MiB")).isEqualTo(CHANGED);
  }

  @Test
  void tablesThatAreNotGivenHaveTheirDefaults() {
    var settings = Settings.defaultsWith(CHANGED);
    assertThat(settings.get(Pool.class)).isEqualTo(CHANGED.pool());
    assertThat(settings.get(LogFileConfig.class)).isEqualTo(LogFileConfig.DEFAULT);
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
    assertThat(settings.get(Pool.class)).isEqualTo(DEFAULT.pool());
    config.set(CHANGED);
    assertThat(settings.get(Pool.class).memory()).isEqualTo(ByteSize.ofMib(2));
    assertThatThrownBy(() -> settings.get(LogFileConfig.class))
        .hasMessageContaining("LogFileConfig must be named exactly once");
  }

  @Test
  void aProblemInATableIsReportedOnce() {
    assertThatThrownBy(() -> read("[pool]\nmemroy = 1"))
        .hasMessage("f:2: unknown key 'pool.memroy'; did you mean 'pool.memory'?");
    assertThatThrownBy(() -> read("pool = 1")).hasMessage("f:1: 'pool' expects a table");
  }

  @Test
  void aQuotedPathIsNotAKey() {
    assertThatThrownBy(() -> read("'pool.tasks' = 1")).hasMessageContaining("unknown key");
  }
}
