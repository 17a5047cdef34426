package dev.cairn.engine.encryption;

import dev.cairn.base.env.Env;
import dev.cairn.base.env.Loop;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.engine.cipher.DataKey;
import dev.cairn.engine.cipher.DataKeyRing;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Loads, rotates and saves the data keys of one directory. A key is durable before any file uses
/// it, and is never removed. Use it from one thread at a time, except for [#ring] and
/// [#savedMaster].
final class DataKeyManager {
  private static final Logger log = LoggerFactory.getLogger(DataKeyManager.class);
  private static final Duration CHECK_INTERVAL_MAX = Duration.ofMinutes(1);

  private final Env env;
  private final Path directory;
  private final EncryptionSettings settings;
  private final MasterKey master;
  private final DataKeyRing ring;

  /// The master key that the file on disk has; null if there is no file.
  private volatile @Nullable MasterKey savedMaster;

  /// Whether the file is missing or has the previous master key.
  private boolean isFileOutdated;

  private record Decrypted(MasterKey master, List<DataKey> keys, boolean byPreviousKey) {}

  /// Decrypts `file`, or generates the first key if it is null. Writes nothing.
  DataKeyManager(Env env, Path directory, EncryptionSettings settings, @Nullable KeyFile file) {
    this.env = env;
    this.directory = directory;
    this.settings = settings;
    if (file == null) {
      isFileOutdated = true;

      master = MasterKey.create(env.disk(), settings.masterKey());
      ring = new DataKeyRing(List.of(newKey()));
    } else {
      var found = decrypt(file);
      savedMaster = found.master();
      isFileOutdated = found.byPreviousKey() && settings.isOn();
      master = isFileOutdated ? MasterKey.create(env.disk(), settings.masterKey()) : found.master();
      ring = new DataKeyRing(found.keys());
    }
  }

  private Decrypted decrypt(KeyFile file) {
    var problems = new ArrayList<String>();
    for (boolean previous : List.of(false, true)) {
      var name = previous ? "previous-master-key" : "master-key";
      var source = previous ? settings.previousMasterKey() : settings.masterKey();
      source.check(name);
      if (!source.isSet()) {
        problems.add(name + " is not set");
        continue;
      }
      try {
        var key = MasterKey.load(env.disk(), source, file.kmsCiphertext());
        return new Decrypted(key, file.decrypt(key), previous || key.hasAliasMoved());
      } catch (CairnException e) {
        problems.add(name + ": " + e.getMessage());
      }
    }
    throw new CairnException(
        ErrorCode.CONFIG_INVALID,
        "data directory %s is encrypted with the master key %s, which [security.encryption] does not provide (%s); no file was changed"
            .formatted(directory, file.masterName(), String.join("; ", problems)));
  }

  DataKeyRing ring() {
    return ring;
  }

  @Nullable MasterKey savedMaster() {
    return savedMaster;
  }

  /// Saves the keys with a new current one, if the period is over or the settings have changed.
  /// After a change of the master key, an old copy of the file therefore decrypts no new data.
  void rotateIfDue() throws IOException {
    boolean hasMethod = ring.current().method() == settings.dataEncryptionMethod();
    if (!isFileOutdated && hasMethod && timeLeft().isPositive()) {
      return;
    }
    var key = newKey();
    var keys = new ArrayList<>(ring.all());
    keys.add(key);
    KeyFile.write(env.disk(), directory, master, keys);
    isFileOutdated = false;
    savedMaster = master;
    ring.add(key);
    log.atInfo()
        .addKeyValue("key_id", key)
        .addKeyValue("method", key.method().settingName())
        .addKeyValue("master_key", master)
        .log("new files use a new data key");
  }

  /// Keeps rotating until `loop` is closed.
  void rotateOn(Loop loop) {
    Duration delay;
    try {
      rotateIfDue();
      delay =
          Duration.ofMillis(Math.clamp(timeLeft().toMillis(), 1, CHECK_INTERVAL_MAX.toMillis()));
    } catch (IOException e) {
      log.atWarn()
          .addKeyValue("directory", directory)
          .addKeyValue("reason", e)
          .log("cannot save a new data key; the current one stays in use, retrying in a minute");
      delay = CHECK_INTERVAL_MAX;
    }
    loop.schedule(delay, () -> rotateOn(loop));
  }

  /// A key from far in the future also expires, so a clock that was once ahead cannot stop
  /// rotation.
  private Duration timeLeft() {
    long age = Math.abs(env.clock().wallMillis() - ring.current().createdMillis());
    return settings.dataKeyRotationPeriod().minusMillis(age);
  }

  private DataKey newKey() {
    return DataKey.generate(settings.dataEncryptionMethod(), env.clock().wallMillis());
  }
}
