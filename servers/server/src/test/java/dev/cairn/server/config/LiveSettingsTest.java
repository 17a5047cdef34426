package dev.cairn.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.cairn.base.config.ByteSize;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.net.status.StatusReply;
import dev.cairn.net.status.StatusRoute;
import dev.cairn.server.memory.MemoryPlan;
import dev.cairn.store.config.CoprocessorSettings;
import dev.cairn.store.config.RaftstoreSettings;
import dev.cairn.store.region.RegionSize;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LiveSettingsTest {
  private static final MemoryPlan MEMORY = new MemoryPlan(4L << 30, 1L << 30, 1L << 30, 1L << 30);

  private final StoreServerConfig started;
  private final LiveSettings settings;
  private final Path file;

  LiveSettingsTest(@TempDir Path dir) {
    this.started = StoreServerConfig.DEFAULT.withDataDir(dir);
    this.file = dir.resolve("SETTINGS");
    this.settings = open();
  }

  private LiveSettings open() {
    return LiveSettings.open(SystemEnv.create().disk(), started, MEMORY);
  }

  private static Map<String, @Nullable String> one(String key, @Nullable String value) {
    Map<String, @Nullable String> changes = new HashMap<>();
    changes.put(key, value);
    return changes;
  }

  @Test
  void onlineSettingsApplyAtOnceAndSurviveARestart() {
    var heard = new ArrayList<String>();
    settings.follow(now -> heard.add(now.log().level()));
    assertThat(settings.change(one("log.level", "debug"))).isEmpty();
    assertThat(settings.get().log().level()).isEqualTo("debug");
    assertThat(heard).containsExactly("info", "debug");
    assertThat(open().get().log().level()).isEqualTo("debug");
  }

  @Test
  void otherSettingsApplyOnlyAfterARestart() {
    assertThat(settings.change(one("raft-engine.memory-limit", "32MiB")))
        .containsExactly("raft-engine.memory-limit");
    assertThat(settings.get().raftEngine()).isEqualTo(started.raftEngine());
    assertThat(open().get().raftEngine().memoryLimit()).isEqualTo(ByteSize.ofMib(32));
  }

  @Test
  void nullRestoresTheStartupValue() {
    settings.change(one("split.qps-threshold", "9"));
    settings.change(one("split.qps-threshold", null));
    assertThat(settings.get()).isEqualTo(started);
    assertThat(settings.changed()).isEmpty();
    assertThat(file).isEmptyFile();
  }

  @Test
  void aChangeIsAtomic() {
    assertThatThrownBy(
            () -> settings.change(Map.of("log.level", "debug", "split.qps-threshold", "many")))
        .isInstanceOf(CairnException.class)
        .hasMessageContaining("split.qps-threshold expects");
    assertThat(settings.get()).isEqualTo(started);
    assertThat(file).doesNotExist();
  }

  @Test
  void inconsistentSettingsAreRejected() {
    assertThatThrownBy(() -> settings.change(one("coprocessor.region-max-size", "1MiB")))
        .hasMessageContaining("region-max-size must not be below region-split-size");
    assertThatThrownBy(() -> settings.change(one("log.level", "loud")))
        .hasMessageContaining("debug, info, warn");
  }

  @Test
  void noSettingKeepsTheStoreFromStartingAgain() {
    assertThatThrownBy(() -> settings.change(one("rocksdb.max-background-jobs", "1")))
        .hasMessageContaining("background jobs (1)");
    assertThatThrownBy(() -> settings.change(one("raft-engine.target-file-size", "2GiB")))
        .hasMessageContaining("512 bytes to 1 GiB");
    assertThatThrownBy(() -> settings.change(one("raftstore.raft-max-inflight-msgs", "0")))
        .isInstanceOf(CairnException.class);
    assertThat(file).doesNotExist();
  }

  @Test
  void splittingByKeyCountCanBeDisabled() {
    settings.change(one("coprocessor.region-split-keys", String.valueOf(Long.MAX_VALUE)));
    var limits = settings.tables().get(CoprocessorSettings.class);
    assertThat(new RegionSize(1, 0, 1_000_000_000).parts(limits)).isEqualTo(1);
  }

  @Test
  void startupOnlySettingsCannotBeChangedOnline() {
    for (var key : new String[] {"storage.data-dir", "server.addr", "storage.api-version"}) {
      assertThatThrownBy(() -> settings.change(one(key, "2")))
          .hasMessageContaining(key + " cannot be changed online");
    }
  }

  @Test
  void anInvalidSettingsFileIsReported() throws IOException {
    Files.writeString(file, "log.lvel=debug\n");
    assertThatThrownBy(this::open)
        .hasMessageContaining("SETTINGS log.lvel: unknown key")
        .hasMessageContaining("log.level");
  }

  private StatusReply post(String form) {
    return Objects.requireNonNull(route("/config").changing()).answer(form);
  }

  private StatusRoute route(String path) {
    return SettingsRoutes.of(settings).stream()
        .filter(one -> one.path().equals(path))
        .findFirst()
        .orElseThrow();
  }

  @Test
  void settingsAreChangedOverHttp() {
    assertThat(post("{\"log.level\": \"warn\", \"rocksdb.max-open-files\": 100}").text())
        .isEqualTo("{\"after_restart\":[\"rocksdb.max-open-files\"]}");
    assertThat(route("/config").reading().answer("").text()).contains("\"level\":\"warn\"");
    assertThat(route("/config").reading().answer("").text())
        .as("TiDB polls this key")
        .contains("\"max-flush-interval\":\"30s\"");
    assertThat(route("/config").reading().answer("").text())
        .as("BR reads this key before it starts a log backup")
        .containsPattern("\"log-backup\":\\{[^}]*\"enable\":true");
    assertThat(route("/config/changed").reading().answer("").text())
        .isEqualTo("{\"log.level\":\"warn\",\"rocksdb.max-open-files\":\"100\"}");
  }

  private StatusReply setConfig(String key, String value) {
    return Objects.requireNonNull(route("/config").changing())
        .answerTidb("{\"%s\":\"%s\"}".formatted(key, value));
  }

  private String shown(String key) throws IOException {
    var json = new ObjectMapper().readTree(route("/config").reading().answer("").text());
    return json.at("/" + key.replace('.', '/')).asText();
  }

  @ParameterizedTest
  @CsvSource({
    "storage.block-cache.capacity, 200MiB",
    "rocksdb.write-buffer-limit, 48MiB",
    "rocksdb.max-background-jobs, 5",
    "rocksdb.writecf.write-buffer-size, 8MiB",
    "rocksdb.defaultcf.target-file-size-base, 64MiB",
    "server.graceful-shutdown-timeout, 20s",
    "coprocessor.region-split-size, 96MiB"
  })
  void tidbGetsSuccessForAChangeThatIsShownAtOnce(String key, String value) throws IOException {
    assertThat(setConfig(key, value).status()).isEqualTo(200);
    assertThat(shown(key)).isEqualTo(value);
  }

  @ParameterizedTest
  @CsvSource({
    "raftstore.apply-pool-size, 3, 'is saved, and takes effect when the store restarts'",
    "readpool.unified.max-thread-count, 6, takes effect when the store restarts",
    "gc.max-write-bytes-per-sec, 1MiB, no effect in Cairn: gc.max-write-bytes-per-sec",
    "storage.block-cache.capacity, 9GiB, 'is saved as 9GiB, but the store''s memory limits make it'",
    "rocksdb.lockcf.write-buffer-size, 1GiB, make it 64MiB"
  })
  void onlyTidbGetsAnErrorStatusForAChangeThatIsNotInEffect(String key, String value, String text)
      throws IOException {
    var reply = setConfig(key, value);
    assertThat(reply.status()).isEqualTo(409);
    assertThat(reply.text()).contains(text);
    assertThat(shown(key)).isNotEqualTo(value);
    assertThat(post("{\"%s\":\"%s\"}".formatted(key, value)).status()).isEqualTo(200);
  }

  @Test
  void theSizesInUseAreShown() throws IOException {
    assertThat(ByteSize.parse(shown("storage.block-cache.capacity")).bytes())
        .isEqualTo(MEMORY.blockCache());
    assertThat(shown("readpool.unified.max-thread-count")).isEqualTo("2");
    settings.change(one("storage.block-cache.capacity", "40MiB"));
    assertThat(shown("rocksdb.write-buffer-limit")).isEqualTo("20MiB");
  }

  @Test
  void aComponentThatCannotFollowAChangeFailsIt() {
    var heard = new ArrayList<String>();
    settings.follow(now -> {
      if (!now.equals(started)) {
        throw new CairnException(ErrorCode.DISK_FULL, "no space");
      }
    });
    settings.follow(now -> heard.add(now.log().level()));
    var reply = setConfig("log.level", "warn");
    assertThat(reply.status()).isEqualTo(500);
    assertThat(reply.text()).contains("is saved, but may need a restart", "no space");
    assertThat(heard).containsExactly("info", "warn");
  }

  @Test
  void changesFollowTheRulesOfTheFile() {
    assertThat(post("{\"readpool.unified.max-thread-count\": 6, \"gc.batch-keys\": 1}").text())
        .contains("[\"readpool.max-thread-count\"]", "no effect in Cairn: gc.batch-keys");
    assertThat(settings.changed()).containsOnlyKeys("readpool.max-thread-count");
    assertThat(post("{\"readpool.unified.max-thread-count\": null}").status()).isEqualTo(200);
    assertThat(settings.changed()).isEmpty();
    assertThat(post("{\"rocksdb.wal-dir\": \"wal\"}").text()).contains("is not supported");
    for (var key : List.of("log-file", "security.roles-path", "security.audit-log-path")) {
      assertThat(post("{\"" + key + "\": \"file\"}").text()).contains("cannot be changed online");
    }
  }

  @Test
  void theSplitCheckFollowsTheSplitSizeUnlessItIsSet() {
    settings.change(one("coprocessor.region-split-size", "32MiB"));
    assertThat(splitCheckDiffBytes()).isEqualTo(2 << 20);
    settings.change(one("raftstore.region-split-check-diff", "1B"));
    assertThat(splitCheckDiffBytes()).isEqualTo(1);
  }

  private long splitCheckDiffBytes() {
    return settings
        .tables()
        .get(RaftstoreSettings.class)
        .splitCheckDiffBytes(settings.get().coprocessor());
  }

  @Test
  void malformedBodiesGetAnExplanation() {
    assertThat(post("log.level=warn").text()).startsWith("the request body is not JSON");
    assertThat(post("{}").text()).contains("no settings given");
    assertThat(post("[1]").status()).isEqualTo(400);
    assertThat(post("{\"log\": {\"level\": \"warn\"}}").text()).contains("log must be a string");
    assertThat(post("{\"log.lvel\": \"warn\"}").text()).contains("did you mean 'log.level'?");
  }
}
