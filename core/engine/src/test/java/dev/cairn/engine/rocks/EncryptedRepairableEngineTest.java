package dev.cairn.engine.rocks;

import dev.cairn.base.env.Disk;
import dev.cairn.engine.cipher.RotatingKeys;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIf;

/// The same damage to encrypted files, with a new data key at each open.
@EnabledIf("dev.cairn.engine.rocks.RocksEncryption#isSupported")
@Tag("full")
final class EncryptedRepairableEngineTest extends RepairableEngineTest {
  private final RotatingKeys keys = new RotatingKeys();

  @Override
  Disk disk() {
    return keys.encrypt(super.disk());
  }
}
