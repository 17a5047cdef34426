package dev.cairn.backup.br;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import dev.cairn.backup.storage.OutageWait;
import dev.cairn.backup.storage.StorageConfig;
import dev.cairn.backup.storage.UnusableDataException;
import dev.cairn.base.bytes.MemComparable;
import dev.cairn.base.env.Env;
import dev.cairn.base.env.SystemEnv;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Random;
import java.util.concurrent.CancellationException;
import kvproto.backup.CipherInfo;
import kvproto.backup.StorageBackend;
import kvproto.encryptionpb.EncryptionMethod;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class BrFilesTest {
  private static final Env ENV = SystemEnv.create();

  /// The example F.5.1 of NIST SP 800-38A.
  private static final CipherInfo KEY =
      CipherInfo.newBuilder()
          .setCipherType(EncryptionMethod.AES128_CTR)
          .setCipherKey(ByteString.fromHex("2b7e151628aed2a6abf7158809cf4f3c"))
          .build();

  @TempDir Path directory;

  @Test
  void theCipherIsStandardCtrHoweverTheInputIsDivided() {
    var stream = BrCipher.of(KEY).stream(ByteString.fromHex("f0f1f2f3f4f5f6f7f8f9fafbfcfdfeff"));
    byte[] bytes = HexFormat.of().parseHex("6bc1bee22e409f96e93d7e117393172aae2d8a57");

    stream.apply(bytes, 0, 3);
    stream.apply(bytes, 3, 17);

    assertThat(HexFormat.of().formatHex(bytes))
        .isEqualTo("874d6191b620e3261bef6864990db6ce9806f66b");
    assertThatThrownBy(
            () -> BrCipher.of(KEY.toBuilder().setCipherType(EncryptionMethod.AES256_CTR).build()))
        .hasMessage("aes256-ctr needs a key of 32 bytes, not 16");
  }

  @Test
  void aFileIsStoredEncryptedAndFetchedAsItWas() throws IOException {
    byte[] plain = new byte[600_001];
    new Random(1).nextBytes(plain);
    var source = Files.write(directory.resolve("source"), plain);
    var target = directory.resolve("target");
    var storage = BrStorages.open(new StorageConfig(directory + "/backup", ""), ENV);
    var files = new BrFiles(storage, BrCipher.of(KEY), ENV.disk());

    var stored = files.upload(source, "1/a.sst", BrFiles.Pacer.NONE);

    byte[] bytes = Files.readAllBytes(directory.resolve("backup/1/a.sst"));
    assertThat(bytes).isEqualTo(files.cipher().apply(stored.iv(), plain));
    assertThat(stored.sha256().toByteArray())
        .isEqualTo(Hashing.sha256().hashBytes(bytes).asBytes());
    assertThat(files.fetch("1/a.sst", stored.iv(), target, BrFiles.Pacer.NONE)).isEqualTo(stored);
    assertThat(target).hasBinaryContent(plain);

    BrFiles.Pacer cancelling =
        _ -> {
          throw new CancellationException();
        };
    assertThatThrownBy(() -> files.upload(source, "1/b.sst", cancelling))
        .isInstanceOf(CancellationException.class);
    assertThatThrownBy(() -> files.fetch("1/a.sst", stored.iv(), target, cancelling))
        .isInstanceOf(CancellationException.class);
    assertThat(ENV.disk().list(directory.resolve("backup/1"))).containsExactly("a.sst");
    assertThat(target).doesNotExist();
  }

  @Test
  void backendsAndOptionsThatAreNotSupportedAreRefusedByName() {
    var backend = StorageBackend.newBuilder();
    ThrowingCallable open = () -> BrStorages.open(backend.build(), ENV, OutageWait.NONE);
    assertThatThrownBy(open).hasMessageContaining("missing or unknown");
    backend.getAzureBlobStorageBuilder().setSharedKey("SECRET");
    assertThatThrownBy(open).hasMessageContaining("Azure").hasMessageNotContaining("SECRET");
    backend.getLocalBuilder().setPath("relative");
    assertThatThrownBy(open).hasMessageContaining("absolute path");
    backend.getS3Builder().setRoleArn("role");
    assertThatThrownBy(open).hasMessageContaining("role-arn");
  }

  @Test
  void aRawKeyOfApiV2LosesAndGetsItsTimestamp() {
    byte[] stored = MemComparable.encode(new byte[] {'r', 0, 0, 1, 'k'});
    byte[] fileKey = BrKeys.rawV2FileKey(stored, 7);

    assertThat(BrKeys.rawV2StoredKey(fileKey)).isEqualTo(stored);
    assertThat(BrKeys.timestamp(fileKey)).isEqualTo(7);
    assertThatThrownBy(() -> BrKeys.rawV2StoredKey(BrKeys.fileKey(stored)))
        .isInstanceOf(UnusableDataException.class);
  }
}
