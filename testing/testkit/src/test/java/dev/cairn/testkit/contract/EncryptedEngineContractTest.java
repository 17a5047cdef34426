package dev.cairn.testkit.contract;

import dev.cairn.base.env.Disk;
import dev.cairn.engine.cipher.DataKey;
import dev.cairn.engine.cipher.DataKeyRing;
import dev.cairn.engine.cipher.EncryptedDisk;
import dev.cairn.engine.cipher.EncryptionMethod;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIf;

/// The contract on encrypted files, with a new data key after each restart and crash.
@Tag("full")
@EnabledIf("dev.cairn.engine.rocks.RocksEncryption#isSupported")
final class EncryptedEngineContractTest extends RocksEngineContractTest {
  private final DataKeyRing keys = DataKeyRing.temporary();

  @Override
  Disk engineDisk() {
    keys.add(DataKey.generate(EncryptionMethod.AES256_CTR, 0));
    return new EncryptedDisk(super.engineDisk(), keys, _ -> true);
  }
}
