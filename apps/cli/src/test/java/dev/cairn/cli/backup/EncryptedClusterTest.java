package dev.cairn.cli.backup;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.cairn.base.config.ConfigSource;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.engine.rocks.RocksEncryption;
import dev.cairn.pd.config.PdConfig;
import dev.cairn.pd.config.PdDialect;
import dev.cairn.server.config.StoreServerConfig;
import dev.cairn.server.config.TikvDialect;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import kvproto.backup.BackupRequest;
import kvproto.backup.CairnBackupOptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A cluster with encryption at rest writes no plaintext copy unless it is asked to.
@Tag("full")
@Timeout(180)
final class EncryptedClusterTest {
  private static final String REFUSAL = "backup.allow-plaintext";
  private static final String SECRET = "7f3a9c1e5b8d2046";

  @TempDir private Path dir;
  private String key;

  @BeforeEach
  void writeKey() throws IOException {
    assumeTrue(RocksEncryption.isSupported());
    key = Files.writeString(dir.resolve("key"), "ab".repeat(32)).toString();
  }

  private static ConfigSource.Flag flag(String key, String value) {
    return new ConfigSource.Flag(key, key, value);
  }

  private ConfigSource.Flag[] encryption() {
    return new ConfigSource.Flag[] {
      flag("security.encryption.data-encryption-method", "aes256-ctr"),
      flag("security.encryption.master-key.type", "file"),
      flag("security.encryption.master-key.path", key)
    };
  }

  private String storage(String name) {
    return "--storage=" + dir.resolve("out").resolve(name);
  }

  private boolean hasLeaked() throws IOException {
    try (var files = Files.walk(dir.resolve("out"))) {
      for (var file : files.filter(Files::isRegularFile).toList()) {
        if (Files.readString(file, ISO_8859_1).contains(SECRET)) {
          return true;
        }
      }
    }
    return false;
  }

  @Test
  void everyKindOfBackupNeedsAKey() throws IOException {
    try (var cluster = new RestoreFixture(dir, RawFormat.V1, encryption())) {
      cluster.rawPut("k", SECRET, 0);
      assertThat(cluster.run(Exit.FAILED, "backup", "full", storage("full"))).contains(REFUSAL);
      assertThat(cluster.run(Exit.FAILED, "log", "start", storage("log"))).contains(REFUSAL);
      assertThat(cluster.run(Exit.FAILED, "backup", "schedule", "set", storage("schedule")))
          .contains(REFUSAL);
      var ofBr = BackupRequest.newBuilder().setIsRawKv(true).setCf("default");
      ofBr.getStorageBackendBuilder().getLocalBuilder().setPath(dir + "/out/br");
      assertThat(cluster.send(ofBr).getError().getMsg()).contains(REFUSAL, "--crypter");
      var unchecked =
          BackupRequest.newBuilder()
              .setEndVersion(cluster.timestamp())
              .setCairn(CairnBackupOptions.newBuilder().setStorageUrl(dir + "/out/full"));
      assertThat(cluster.send(unchecked).getError().getMsg()).contains(REFUSAL);
      cluster.run(Exit.OK, "backup", "full", storage("full"), "--key-file=" + key);
      assertThat(hasLeaked()).isFalse();

      var saved = dir.resolve("pd.meta").toString();
      assertThat(cluster.run(Exit.FAILED, "ctl", "metadata", "save", saved)).contains("--key-file");
      cluster.run(Exit.OK, "ctl", "metadata", "save", saved, "--key-file=" + key);
      assertThat(Files.readString(Path.of(saved), ISO_8859_1)).doesNotContain("CAIRN-PD");
      assertThat(cluster.run(Exit.FAILED, "pd-recover", "--from-file=" + saved))
          .contains("--key-file is needed");
      assertThat(
              cluster.run(Exit.FAILED, "pd-recover", "--from-file=" + saved, "--key-file=" + key))
          .doesNotContain("pd.meta");
    }
  }

  @Test
  void aScheduleFromBeforeTheEncryptionFailsAndLosesNothingUntilPlaintextIsAllowed()
      throws IOException {
    try (var cluster = new RestoreFixture(dir, RawFormat.V1)) {
      cluster.run(Exit.OK, "backup", "schedule", "set", storage("schedule"), "--wait");
    }
    try (var cluster = new RestoreFixture(dir, RawFormat.V1, encryption())) {
      cluster.run(Exit.OK, "txn", "put", "k", SECRET);
      assertThat(cluster.run(Exit.FAILED, "log", "flush")).contains(REFUSAL);
      assertThat(cluster.run(Exit.FAILED, "backup", "schedule", "run", "--wait")).contains(REFUSAL);
      assertThat(hasLeaked()).isFalse();
    }
    var allowing = Stream.concat(Stream.of(encryption()), Stream.of(flag(REFUSAL, "true")));
    try (var cluster =
        new RestoreFixture(dir, RawFormat.V1, allowing.toArray(ConfigSource.Flag[]::new))) {
      cluster.run(Exit.OK, "backup", "schedule", "remove");
      assertThat(hasLeaked()).isTrue();
    }
  }

  @Test
  void encryptionTurnsOnRedactionUnlessItIsTurnedOff() {
    var on = ConfigSource.flags(List.of(encryption()));
    var off = ConfigSource.flags(List.of(flag("security.redact-info-log", "false")));
    var ignored = new ArrayList<String>();

    var store = StoreServerConfig.DEFAULT;
    assertThat(TikvDialect.INSTANCE.bind(store, ignored).security().redactInfoLog()).isFalse();
    assertThat(TikvDialect.INSTANCE.bind(store, ignored, on).security().redactInfoLog()).isTrue();
    assertThat(TikvDialect.INSTANCE.bind(store, ignored, off, on).security().redactInfoLog())
        .isFalse();
    assertThat(PdDialect.INSTANCE.bind(PdConfig.defaults(), ignored, on).security().redactInfoLog())
        .isTrue();
  }
}
