package dev.cairn.engine.encryption;

import dev.cairn.base.bytes.Crc32c;
import dev.cairn.base.env.Disk;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.CorruptionException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.base.format.UnknownFormatException;
import dev.cairn.engine.cipher.DataKey;
import dev.cairn.engine.cipher.SecureBytes;
import dev.cairn.engine.rocks.WholeFiles;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/// The content of the file `KEYS`: a server's data keys, encrypted with its master key.
///
/// ```
/// file = "CAIRNKY" version(1) text text nonce(12) AES-256-GCM(key*) CRC-32C of all before(4)
/// text = length(2) UTF-8                     the master key's name, then its KMS ciphertext
/// key  = id(8) created(8) length(1) secret   oldest first; big-endian
/// ```
///
/// The checksum distinguishes a damaged file from a wrong master key. The name is only for
/// messages, and may be followed by the ARN of the key in KMS.
final class KeyFile {
  static final String NAME = "KEYS";

  private static final long MAGIC_AND_VERSION = 0x4341_4952_4e4b_5901L;
  private static final int NONCE_BYTES = 12;
  private static final int TAG_BITS = 128;
  private static final int KEY_RECORD_BYTES_MAX = 8 + 8 + 1 + 32;

  private final String masterName;
  private final String kmsCiphertext;
  private final byte[] nonce;
  private final byte[] encryptedKeys;

  private KeyFile(DataInputStream fields) throws IOException {
    masterName = fields.readUTF();
    kmsCiphertext = fields.readUTF();
    nonce = fields.readNBytes(NONCE_BYTES);
    encryptedKeys = fields.readAllBytes();
  }

  /// Null if the directory has no such file.
  static @Nullable KeyFile read(Disk disk, Path directory) throws IOException {
    var path = directory.resolve(NAME);
    if (!disk.exists(path)) {
      return null;
    }
    var content = WholeFiles.read(disk, path);
    int length = content.length - Integer.BYTES;
    if (length < Long.BYTES
        || ByteBuffer.wrap(content).getInt(length) != Crc32c.of(content, 0, length)) {
      throw new CorruptionException(path, 0, "the file of data keys fails its checksum");
    }
    var fields = new DataInputStream(new ByteArrayInputStream(content, 0, length));
    if (fields.readLong() != MAGIC_AND_VERSION) {
      throw new UnknownFormatException("the data keys in " + path);
    }
    return new KeyFile(fields);
  }

  /// Replaces the file atomically and durably.
  static void write(Disk disk, Path directory, MasterKey master, List<DataKey> keys)
      throws IOException {
    var plain = ByteBuffer.allocate(keys.size() * KEY_RECORD_BYTES_MAX);
    for (var key : keys) {
      var secret = key.secret().getEncoded();
      plain.putLong(key.id()).putLong(key.createdMillis()).put((byte) secret.length).put(secret);
    }
    var nonce = SecureBytes.next(NONCE_BYTES);
    var content = new ByteArrayOutputStream();
    var fields = new DataOutputStream(content);
    fields.writeLong(MAGIC_AND_VERSION);
    fields.writeUTF(master.toString());
    fields.writeUTF(master.kmsCiphertext());
    fields.write(nonce);
    try {
      fields.write(
          gcm(Cipher.ENCRYPT_MODE, master, nonce).doFinal(plain.array(), 0, plain.position()));
    } catch (GeneralSecurityException e) {
      throw new CairnException(ErrorCode.BUG, "AES-GCM failed", e);
    }
    fields.writeInt(Crc32c.of(content.toByteArray(), 0, content.size()));
    var temporary = directory.resolve(NAME + ".tmp");
    WholeFiles.write(disk, temporary, content.toByteArray());
    disk.rename(temporary, directory.resolve(NAME));
    disk.syncDirectory(directory);
  }

  String masterName() {
    return masterName;
  }

  String kmsCiphertext() {
    return kmsCiphertext;
  }

  /// Differs after every write.
  String revision() {
    return HexFormat.of().formatHex(nonce);
  }

  /// Throws [CairnException] with CONFIG_INVALID if `master` is the wrong key.
  List<DataKey> decrypt(MasterKey master) {
    ByteBuffer plain;
    try {
      plain = ByteBuffer.wrap(gcm(Cipher.DECRYPT_MODE, master, nonce).doFinal(encryptedKeys));
    } catch (AEADBadTagException e) {
      throw new CairnException(ErrorCode.CONFIG_INVALID, master + " is the wrong key", e);
    } catch (GeneralSecurityException e) {
      throw new CairnException(ErrorCode.BUG, "AES-GCM failed", e);
    }
    var keys = new ArrayList<DataKey>();
    while (plain.hasRemaining()) {
      long id = plain.getLong();
      long createdMillis = plain.getLong();
      var secret = new byte[plain.get()];
      plain.get(secret);
      keys.add(new DataKey(id, createdMillis, new SecretKeySpec(secret, "AES")));
    }
    return keys;
  }

  private static Cipher gcm(int mode, MasterKey master, byte[] nonce)
      throws GeneralSecurityException {
    var cipher = Cipher.getInstance("AES/GCM/NoPadding");
    cipher.init(mode, master.secret(), new GCMParameterSpec(TAG_BITS, nonce));
    return cipher;
  }
}
