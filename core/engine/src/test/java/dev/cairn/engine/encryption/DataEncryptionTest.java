package dev.cairn.engine.encryption;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.cairn.base.env.ForwardingDisk;
import dev.cairn.base.env.LineFile;
import dev.cairn.base.error.CorruptionException;
import dev.cairn.base.format.FormatLevel;
import dev.cairn.base.format.MarkerFormat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@EnabledIf("dev.cairn.engine.rocks.RocksEncryption#isSupported")
final class DataEncryptionTest extends ServerFixture {
  private String key;

  @BeforeEach
  void writeKey() throws IOException {
    key = fileKey("master-key", 'a');
  }

  @Test
  void aDirectoryIsEncryptedAndDecryptedInPlace() throws IOException {
    assertThat(run("").unencryptedBytes()).isPositive();
    var staged = Files.createDirectories(data().resolve("snap/apply/1")).resolve("plan");
    Files.writeString(staged, MARKER);
    var foreign = Files.writeString(home.resolve("log/notes.txt"), "kept");
    assertThat(filesWithMarker())
        .contains("plan", "0000000001.raftlog")
        .anyMatch(name -> name.endsWith(".sst"))
        .anyMatch(name -> name.startsWith("MANIFEST"));

    var status = run(ON + key);
    assertThat(filesWithMarker()).isEmpty();
    assertThat(foreign).hasContent("kept");
    assertThat(status.method()).isEqualTo("aes256-ctr");
    assertThat(status.unencryptedBytes()).isZero();
    assertThat(status.keys().getFirst().bytes())
        .isEqualTo(
            contents().values().stream()
                .filter(file -> file.startsWith("CAIRNEN1"))
                .mapToLong(String::length)
                .sum());

    assertThat(run(key).keys()).isEmpty();
    assertThat(staged).hasContent(MARKER);
    assertThat(data().resolve("KEYS")).doesNotExist();
    assertThat(run("").method()).isEqualTo("plaintext");
  }

  @Test
  void withEncryptionOffTheDiskIsNotWrappedAndNoKeyIsRead() {
    assertThat(load("master-key = { type = 'kms', vendor = 'azure' }").disk()).isSameAs(disk);
  }

  @Test
  void theReleasedCheckRefusesOnlyAnEncryptedDirectory() throws IOException {
    var released = new MarkerFormat(data(), 1);
    var marker = new LineFile(disk, data(), "CAIRN");
    run(ON + key, server -> server.directory().mark(FormatLevel.LEVEL_3));
    assertThatThrownBy(() -> released.parse(marker.read())).hasMessageContaining("2-encrypted");
    run(key);
    assertThat(released.parse(marker.read())).isEqualTo(FormatLevel.LEVEL_3);
  }

  @Test
  void anInterruptedConversionContinuesInEitherDirection() throws IOException {
    run("");
    for (int syncs = 0; syncs < 8; syncs++) {
      interruptAfter(syncs, ON + key);
      if (syncs % 2 == 0) {
        run(key);
      }
      run(ON + key);
      assertThat(filesWithMarker()).isEmpty();
      interruptAfter(syncs, key);
      if (syncs % 2 == 0) {
        run(ON + key);
        assertThat(filesWithMarker()).isEmpty();
      }
      run(key);
    }
  }

  private void interruptAfter(int syncs, String settings) {
    var healthy = disk;
    var left = new AtomicInteger(syncs);
    disk =
        new ForwardingDisk(healthy) {
          @Override
          protected void beforeFileSync() throws IOException {
            if (left.getAndDecrement() <= 0) {
              throw new IOException("No space left on device");
            }
          }
        };
    assertThatThrownBy(() -> run(settings)).hasMessageContaining("No space left");
    disk = healthy;
  }

  @Test
  void aConversionWithoutTheRaftLogIsRefused() throws IOException {
    run(ON + key);
    Files.move(home.resolve("log"), home.resolve("unmounted"));
    assertThatThrownBy(() -> run(key)).hasMessageContaining("its Raft log is not in");
    Files.move(home.resolve("unmounted"), home.resolve("log"));
    run(key);
  }

  @Test
  void aBadMasterKeyStopsTheStartAndChangesNothing() throws IOException {
    var missing = key.replace("a.key", "missing.key");
    var malformed = fileKey("master-key", 'z');
    for (var settings : List.of("", ON + key, ON + key)) {
      assertRefusedUnchanged(ON + missing, "missing.key", "does not exist");
      assertRefusedUnchanged(ON + malformed, "z.key", "malformed");
      assertRefusedUnchanged(ON + missing + "previous-" + key, "missing.key", "does not exist");
      run(settings);
    }
    assertRefusedUnchanged(ON + fileKey("master-key", 'b'), "is the wrong key");
    assertRefusedUnchanged(fileKey("master-key", 'b'), "is the wrong key");
    assertRefusedUnchanged("", "is encrypted", "master-key is not set");
  }

  @Test
  void incompleteSettingsAreRefused() throws IOException {
    assertRefusedUnchanged(ON, "master-key.type must be file or kms");
    assertRefusedUnchanged(ON + "master-key.type = 'vault'", "must be file, kms or plaintext");
    assertRefusedUnchanged(ON + "master-key.type = 'kms'", "master-key.key-id");
    assertRefusedUnchanged(ON + "master-key = { type = 'kms', vendor = 'gcp' }", "must be aws");
    assertRefusedUnchanged(
        ON + "master-key = { type = 'file', path = '" + "a".repeat(64) + "' }",
        "must name the file");
    assertRefusedUnchanged(ON + key + "data-key-rotation-period = '0s'", "at least 1s");
    assertRefusedUnchanged("data-encryption-method = 'sm4-ctr'", "aes256-ctr");
  }

  @Test
  void missingOutdatedAndDamagedDataKeysAreToldApart() throws IOException {
    var file = data().resolve("KEYS");
    run(ON + key);
    var old = Files.readAllBytes(file);
    clock.shiftWallClock(Duration.ofDays(8));
    run(ON + key);
    var latest = Files.readAllBytes(file);

    Files.delete(file);
    assertRefusedUnchanged(ON + key, "has no file KEYS");
    Files.write(file, old);
    assertRefusedUnchanged(ON + key, "which the file KEYS lacks");
    for (int at = 0; at < latest.length; at++) {
      var flipped = latest.clone();
      flipped[at] ^= 1;
      for (var damaged : List.of(flipped, Arrays.copyOf(latest, at))) {
        Files.write(file, damaged);
        assertThatThrownBy(() -> load(ON + key)).isInstanceOf(CorruptionException.class);
      }
    }
    Files.write(file, latest);
    run(ON + key);
  }

  @Test
  void aNewMasterKeyReplacesThePreviousOneAndTheDataKey() throws IOException {
    var before = run(ON + key);
    var next = fileKey("master-key", 'b');
    var after = run(ON + next + "previous-" + key);
    assertThat(after.masterKey()).isNotEqualTo(before.masterKey());
    assertThat(currentKey(after)).isNotEqualTo(currentKey(before));
    assertRefusedUnchanged(ON + key, after.masterKey(), before.masterKey() + " is the wrong key");
    Files.delete(home.resolve("a.key"));
    assertThat(currentKey(run(ON + next + "previous-" + key))).isEqualTo(currentKey(after));
  }

  @Test
  void theDataKeyRotatesWhileTheServerRuns() throws IOException {
    var status =
        run(
            ON + key + "data-key-rotation-period = '1s'",
            server -> {
              var first = currentKey(server.encryption().status(""));
              await()
                  .atMost(Duration.ofMinutes(1))
                  .until(() -> !currentKey(server.encryption().status("")).equals(first));
              write(server);
            });
    assertThat(status.keys()).filteredOn(usage -> usage.bytes() > 0).hasSizeGreaterThan(1);
    assertThat(disk.list(home.resolve("log"))).hasSizeGreaterThan(1);
    run(ON + key);
  }

  @Test
  void aCorrectedClockAndANewMethodRotateTheDataKey() throws IOException {
    clock.shiftWallClock(Duration.ofDays(3650));
    var ahead = run(ON + key);
    clock.shiftWallClock(Duration.ofDays(-3650));
    assertThat(currentKey(run(ON + key))).isNotEqualTo(currentKey(ahead));
    assertThat(run(ON.replace("256", "128") + key).keys().getLast().method())
        .isEqualTo("aes128-ctr");
  }

  @Test
  void keysThatAnotherProcessAddedDuringTheStartAreNotOverwritten() throws IOException {
    var late = load(ON + key);
    run(ON + key);
    try (var directory = lock()) {
      assertThatThrownBy(() -> late.start(directory, _ -> {}))
          .hasMessageContaining("another process");
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 100, 4096, 70_000})
  void theEngineOpensWithTheZerosOfAPowerLoss(int zeros) throws IOException {
    run(ON + key);
    for (var file : contents().keySet()) {
      var name = file.getFileName().toString();
      if (name.endsWith(".log")) {
        Files.write(file, new byte[Math.min(zeros, 4096)]);
      } else if (name.startsWith("MANIFEST")) {
        Files.write(file, new byte[zeros], StandardOpenOption.APPEND);
      }
    }
    var unfinished = Files.write(data().resolve("db/000500.sst"), new byte[zeros]);
    run(ON + key);
    assertThat(unfinished).doesNotExist();
  }

  private static String currentKey(EncryptionStatus status) {
    return status.keys().getLast().id();
  }

  @Test
  void theRaftLogOfAnotherServerIsNotConverted() throws IOException {
    run("");
    var neighbour = Files.move(data(), home.resolve("neighbour"));
    lock().close();
    assertRefusedUnchanged(ON + key, "belongs to another server");
    disk.deleteRecursively(data());
    Files.move(neighbour, data());
    run("");
  }

  @Test
  void keysThatProtectNothingAreNotNeededAfterTheSettingsAreReverted() throws IOException {
    run("");
    interruptAfter(1, ON + key);
    assertThat(data().resolve("KEYS")).exists();
    run("");
    assertThat(data().resolve("KEYS")).doesNotExist();
  }
}
