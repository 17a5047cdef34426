package dev.cairn.engine.encryption;

import dev.cairn.base.env.Disk;
import dev.cairn.base.env.Env;
import dev.cairn.base.env.Loop;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.engine.EncryptionState;
import dev.cairn.engine.LockedDirectory;
import dev.cairn.engine.cipher.DataKeyRing;
import dev.cairn.engine.cipher.EncryptedDisk;
import dev.cairn.engine.raftlog.segment.SegmentRaftLog;
import dev.cairn.engine.rocks.RocksEncryption;
import dev.cairn.engine.rocks.TornEncryptedFiles;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Encryption at rest for one server. A start has three steps:
///
/// 1. [#load] reads the keys and changes no file, so a wrong key is never taken for corruption.
/// 2. The server locks its directory, and [#start] brings the files into the configured form.
/// 3. The server opens its engine and Raft log on [#disk].
///
/// ```
/// turning on    save KEYS, mark CONVERTING, encrypt the files, mark ENCRYPTED
/// turning off   mark CONVERTING, decrypt the files, mark PLAINTEXT, delete KEYS
/// ```
///
/// The methods throw [CairnException]. Only [#disk] and [#report] are thread-safe.
public final class DataEncryption implements AutoCloseable {
  private final Env env;
  private final EncryptedPaths paths;
  private final EncryptionSettings settings;
  private final String keyFileRevision;

  /// Null if encryption is off and the directory is plaintext.
  private final @Nullable DataKeyManager keys;

  private volatile EncryptionState state;
  private @Nullable Loop rotation;

  private DataEncryption(Env env, EncryptedPaths paths, EncryptionSettings settings)
      throws IOException {
    this.env = env;
    this.paths = paths;
    this.settings = settings;
    state = LockedDirectory.encryptionState(env.disk(), paths.dataDir());
    var file = KeyFile.read(env.disk(), paths.dataDir());
    if (file == null && state != EncryptionState.PLAINTEXT) {
      throw keysMissing(
          "data directory " + paths.dataDir() + " is encrypted, but has no file KEYS");
    }
    keyFileRevision = file == null ? "" : file.revision();
    if (file != null && state == EncryptionState.PLAINTEXT && !hasEncryptedFiles()) {
      // A conversion ended before its first file, or after its last.
      file = null;
    }
    keys =
        file == null && !settings.isOn()
            ? null
            : new DataKeyManager(env, paths.dataDir(), settings, file);
  }

  private boolean hasEncryptedFiles() throws IOException {
    return paths.list(env.disk()).stream().anyMatch(file -> file.keyId().isPresent());
  }

  /// Checks the settings, and gets the master key and the data keys.
  public static DataEncryption load(Env env, EncryptedPaths paths, EncryptionSettings settings) {
    settings.check();
    if (settings.isOn()) {
      RocksEncryption.checkPlatform();
    }
    try {
      return new DataEncryption(env, paths, settings);
    } catch (IOException e) {
      throw LockedDirectory.diskFailure(paths.dataDir(), e);
    }
  }

  /// The disk for all components of the server. With encryption off, it is the environment's own.
  public Disk disk() {
    return diskIn(wantedState());
  }

  private Disk diskIn(EncryptionState form) {
    return keys == null || form == EncryptionState.PLAINTEXT
        ? env.disk()
        : new EncryptedDisk(env.disk(), keys.ring(), paths::contains);
  }

  private EncryptionState wantedState() {
    return settings.isOn() ? EncryptionState.ENCRYPTED : EncryptionState.PLAINTEXT;
  }

  /// Converts the files if necessary, which can take long, and starts the rotation of data keys.
  public void start(LockedDirectory directory, Consumer<Throwable> onFatal) throws IOException {
    prepare();
    var manager = keys;
    if (manager == null) {
      deleteKeyFile();
      return;
    }
    if (state != wantedState()) {
      checkRaftLogBelongsHere();
    }
    if (settings.isOn()) {
      manager.rotateIfDue();
    }
    if (state != wantedState()) {
      convert(directory, manager.ring());
    }
    if (settings.isOn()) {
      var loop = env.loops().open("key-rotation", onFatal);
      rotation = loop;
      loop.execute(() -> manager.rotateOn(loop));
    } else {
      deleteKeyFile();
    }
  }

  private void deleteKeyFile() throws IOException {
    if (!keyFileRevision.isEmpty()) {
      env.disk().delete(paths.dataDir().resolve(KeyFile.NAME));
      env.disk().syncDirectory(paths.dataDir());
    }
  }

  /// In place of [#start] and [#disk] for a tool that has locked the directory: returns the disk
  /// for the files in their present form, and changes no key.
  public Disk openUnconverted() throws IOException {
    if (state == EncryptionState.CONVERTING) {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID,
          paths.dataDir() + " is partly encrypted; start its server to finish the conversion");
    }
    prepare();
    return diskIn(state);
  }

  private void prepare() throws IOException {
    checkUnchangedSinceLoad();
    if (keys == null) {
      return;
    }
    checkEveryFileHasItsKey(keys.ring());
    // The last process may have ended after it renamed KEYS or CAIRN, and before it synced the
    // name.
    env.disk().syncDirectory(paths.dataDir());
    if (settings.isOn()) {
      RocksEncryption.selfTest(keys.ring(), paths.dataDir().resolve("KEYS.test"));
    }
    if (state == EncryptionState.ENCRYPTED) {
      TornEncryptedFiles.discard(env.disk(), paths.engine());
    }
  }

  /// A process that held the lock until now may have added a key.
  private void checkUnchangedSinceLoad() throws IOException {
    var file = KeyFile.read(env.disk(), paths.dataDir());
    if (!keyFileRevision.equals(file == null ? "" : file.revision())
        || state != LockedDirectory.encryptionState(env.disk(), paths.dataDir())) {
      throw new CairnException(
          ErrorCode.DATA_DIR_IN_USE,
          "another process changed the data keys of " + paths.dataDir() + " during this start");
    }
  }

  /// Otherwise the repair of corrupt files would remove the files that an outdated KEYS cannot
  /// decrypt.
  private void checkEveryFileHasItsKey(DataKeyRing ring) throws IOException {
    for (var file : paths.list(env.disk())) {
      if (file.keyId().isPresent() && ring.find(file.keyId().getAsLong()) == null) {
        throw keysMissing(
            "%s is encrypted with the data key %016x, which the file KEYS lacks"
                .formatted(file.path(), file.keyId().getAsLong()));
      }
    }
  }

  private static CairnException keysMissing(String problem) {
    return new CairnException(
        ErrorCode.CONFIG_INVALID,
        problem + "; restore this server's latest KEYS, or replace the server");
  }

  private void convert(LockedDirectory directory, DataKeyRing ring) throws IOException {

    if (state != EncryptionState.CONVERTING && env.disk().exists(paths.raftLog())) {
      // Preallocated space is zeros in both forms, so it must not be converted.
      SegmentRaftLog.trim(diskIn(state), paths.raftLog());
    }
    mark(directory, EncryptionState.CONVERTING);
    new FileConverter(env, ring, settings.isOn()).convert(paths.list(env.disk()));
    mark(directory, wantedState());
  }

  /// Its volume may be unmounted, or its setting wrong. The real log would then stay in the old
  /// form, or another server's would be encrypted with these keys.
  private void checkRaftLogBelongsHere() throws IOException {
    var engineFiles = env.disk().list(paths.engine());
    boolean hasLog = env.disk().list(paths.raftLog()).stream().anyMatch(SegmentRaftLog::isLogFile);
    if (hasLog && !engineFiles.contains("CURRENT")) {
      throw cannotConvert(
          "it has no data, so the Raft log in " + paths.raftLog() + " belongs to another server");
    }
    if (!hasLog && engineFiles.stream().anyMatch(name -> name.endsWith(".sst"))) {
      throw cannotConvert("its Raft log is not in " + paths.raftLog());
    }
  }

  private CairnException cannotConvert(String reason) {
    return new CairnException(
        ErrorCode.CONFIG_INVALID,
        "cannot change the encryption of " + paths.dataDir() + ": " + reason);
  }

  private void mark(LockedDirectory directory, EncryptionState next) throws IOException {
    directory.markEncryption(next);
    state = next;
  }

  /// Reads the header of every file, and so blocks on the disk, unless `query` is `summary`.
  ///
  /// @param member the name of the PD member; empty for a store
  public Record report(String member, String query) {
    return query.equals("summary") ? summary(member) : status(member);
  }

  private EncryptionStatus.Summary summary(String member) {
    var now = state;
    var method =
        now == wantedState() ? settings.dataEncryptionMethod().settingName() : "converting";
    var masterKey = keys == null || now == EncryptionState.PLAINTEXT ? null : keys.savedMaster();
    return masterKey == null
        ? new EncryptionStatus.Summary(member, method, "", "")
        : new EncryptionStatus.Summary(member, method, masterKey.name(), masterKey.kmsKeyArn());
  }

  EncryptionStatus status(String member) {
    var summary = summary(member);
    try {
      var files = paths.list(env.disk());
      return EncryptionStatus.of(
          summary,
          keys == null || summary.masterKey().isEmpty() ? List.of() : keys.ring().all(),
          files);
    } catch (IOException e) {
      throw LockedDirectory.diskFailure(paths.dataDir(), e);
    }
  }

  /// Stops the rotation. Call it before the directory is unlocked.
  @Override
  public void close() {
    if (rotation != null) {
      rotation.close();
    }
  }
}
