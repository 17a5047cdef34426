package dev.cairn.benchmarks.br;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import javax.crypto.Cipher;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import kvproto.backup.BackupMeta;
import kvproto.backup.CipherInfo;
import kvproto.backup.Local;
import kvproto.backup.StorageBackend;
import kvproto.encryptionpb.EncryptionMethod;

/// The place of a backup and its cipher.
public record BrStorage(StorageBackend backend, CipherInfo cipher) {
  private static final String META_FILE = "backupmeta";
  private static final int IV_BYTES = 16;

  /// A storage without encryption.
  public static BrStorage of(StorageBackend backend) {
    return new BrStorage(
        backend, CipherInfo.newBuilder().setCipherType(EncryptionMethod.PLAINTEXT).build());
  }

  /// A directory that the client and all stores see, without encryption.
  public static BrStorage local(Path directory) {
    var local = Local.newBuilder().setPath(directory.toAbsolutePath().toString());
    return of(StorageBackend.newBuilder().setLocal(local).build());
  }

  /// A copy that uses AES-256 with this key.
  public BrStorage withKey(String hex) {
    return new BrStorage(
        backend,
        CipherInfo.newBuilder()
            .setCipherType(EncryptionMethod.AES256_CTR)
            .setCipherKey(ByteString.fromHex(hex))
            .build());
  }

  /// Writes `backupmeta` to a local storage. An encrypted one starts with its IV.
  public void writeMeta(BackupMeta meta) throws IOException {
    var content = meta.toByteString();
    if (isEncrypted()) {
      var iv = new byte[IV_BYTES];
      new SecureRandom().nextBytes(iv);
      content = ByteString.copyFrom(iv).concat(crypt(iv, content));
    }
    Files.write(Files.createDirectories(directory()).resolve(META_FILE), content.toByteArray());
  }

  /// Reads `backupmeta` from a local storage.
  public BackupMeta readMeta() throws IOException {
    var content = ByteString.copyFrom(Files.readAllBytes(directory().resolve(META_FILE)));
    return BackupMeta.parseFrom(
        isEncrypted()
            ? crypt(content.substring(0, IV_BYTES).toByteArray(), content.substring(IV_BYTES))
            : content);
  }

  private Path directory() {
    if (!backend.hasLocal()) {
      throw new BrException("this client keeps " + META_FILE + " only in a local storage");
    }
    return Path.of(backend.getLocal().getPath());
  }

  private boolean isEncrypted() {
    return cipher.getCipherType() != EncryptionMethod.PLAINTEXT;
  }

  /// In CTR mode, encryption and decryption are the same.
  private ByteString crypt(byte[] iv, ByteString content) {
    try {
      var aes = Cipher.getInstance("AES/CTR/NoPadding");
      var key = new SecretKeySpec(cipher.getCipherKey().toByteArray(), "AES");
      aes.init(Cipher.ENCRYPT_MODE, key, new IvParameterSpec(iv));
      return ByteString.copyFrom(aes.doFinal(content.toByteArray()));
    } catch (GeneralSecurityException e) {
      throw new BrException("cannot use the key of the backup", e);
    }
  }
}
