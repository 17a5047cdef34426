package dev.cairn.net.revocation;

import dev.cairn.base.env.Disk;
import dev.cairn.base.env.LineFile;
import dev.cairn.base.error.CairnException;
import dev.cairn.rpc.tls.Tls;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The revoked keys that one process enforces. Thread-safe.
public final class Revocations {
  private static final Logger log = LoggerFactory.getLogger(Revocations.class);

  private final Tls tls;
  private final @Nullable RevocationFile file;
  private volatile RevokedKeys keys;
  private volatile String saveFailure = "";

  private Revocations(Tls tls, @Nullable RevocationFile file, RevokedKeys keys) {
    this.tls = tls;
    this.file = file;
    this.keys = keys;
    tls.revoke(keys.names().keySet());
  }

  /// Enforces the keys that are saved in a data directory. Call it before opening a port.
  public static Revocations load(Tls tls, Disk disk, Path dataDir) throws IOException {
    var file = new RevocationFile(new LineFile(disk, dataDir, RevocationFile.NAME));
    return new Revocations(tls, file, file.read());
  }

  /// For a process without a data directory.
  public static Revocations inMemory(Tls tls) {
    return new Revocations(tls, null, RevokedKeys.NONE);
  }

  public RevokedKeys keys() {
    return keys;
  }

  Tls tls() {
    return tls;
  }

  boolean hasFile() {
    return file != null;
  }

  /// Why the keys are not saved; empty if they are.
  String saveFailure() {
    return saveFailure;
  }

  /// Enforces and saves more keys, and repeats a save that has failed. Blocks.
  public void add(RevokedKeys more) {
    if (more.without(keys).isEmpty() && saveFailure.isEmpty()) {
      return;
    }
    // Before the lock, whose holder may wait for the disk.
    tls.revoke(more.names().keySet());
    synchronized (this) {
      more.without(keys)
          .names()
          .forEach((key, name) ->
              log.atInfo()
                  .addKeyValue("key", key)
                  .addKeyValue("name", name)
                  .log("certificate revoked"));
      var all = keys.with(more);
      save(all);
      keys = all;
    }
  }

  private void save(RevokedKeys all) {
    if (file == null) {
      return;
    }
    try {
      file.write(all);
      saveFailure = "";
    } catch (IOException | CairnException e) {
      var failure = "cannot write " + file.file().path() + ": " + e;
      if (saveFailure.isEmpty()) {
        log.atWarn()
            .addKeyValue("reason", failure)
            .log("the revoked keys are enforced but not saved; retrying");
      }
      saveFailure = failure;
    }
  }
}
