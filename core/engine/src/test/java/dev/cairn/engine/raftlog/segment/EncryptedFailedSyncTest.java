package dev.cairn.engine.raftlog.segment;

import dev.cairn.base.env.Disk;
import dev.cairn.engine.cipher.RotatingKeys;

/// The same failures on an encrypted log.
final class EncryptedFailedSyncTest extends FailedSyncTest {
  private final RotatingKeys keys = new RotatingKeys();

  @Override
  Disk view(CrashingDisk disk) {
    return keys.encrypt(disk);
  }
}
