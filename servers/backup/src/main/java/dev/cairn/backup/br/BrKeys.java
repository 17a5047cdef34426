package dev.cairn.backup.br;

import dev.cairn.backup.storage.UnusableDataException;
import dev.cairn.base.bytes.MemComparable;
import dev.cairn.base.bytes.Printable;
import dev.cairn.base.error.Invariant;
import dev.cairn.store.region.DataKeys;
import java.nio.ByteBuffer;
import java.util.Arrays;

/// Converts between the keys of BR's files and stored keys. Values need no conversion.
///
/// | data | key in the file | stored key |
/// |---|---|---|
/// | transactional | `z` version | version |
/// | raw, API V1 | `z` key | key |
/// | raw, API V2 | `z` version | the memcomparable key, without a timestamp |
///
/// A version is a memcomparable key followed by an inverted timestamp of 8 bytes. The methods that
/// read a key throw [UnusableDataException] if it has another layout.
public final class BrKeys {
  private static final byte RAW_MODE = 'r';

  private BrKeys() {}

  /// The file key of a transactional version or of a raw key of API V1.
  public static byte[] fileKey(byte[] stored) {
    return DataKeys.encode(stored);
  }

  /// The inverse of [#fileKey].
  public static byte[] storedKey(byte[] fileKey) {
    if (fileKey.length == 0 || fileKey[0] != DataKeys.PREFIX) {
      throw malformed(fileKey, "does not begin with 'z', TiKV's data prefix");
    }
    return DataKeys.decode(fileKey);
  }

  /// The file key of a stored raw key of API V2. TiKV requires a timestamp other than 0.
  public static byte[] rawV2FileKey(byte[] stored, long timestamp) {
    Invariant.check(timestamp != 0, () -> "a raw key of API V2 needs a timestamp");
    return ByteBuffer.allocate(1 + stored.length + Long.BYTES)
        .put(DataKeys.PREFIX)
        .put(stored)
        .putLong(~timestamp)
        .array();
  }

  /// The inverse of [#rawV2FileKey]. A file may have several versions of a key, the newest first.
  public static byte[] rawV2StoredKey(byte[] fileKey) {
    if (!isRawV2(fileKey)) {
      throw malformed(fileKey, "is not a raw key of API V2");
    }
    return Arrays.copyOfRange(fileKey, 1, fileKey.length - Long.BYTES);
  }

  /// Whether a file key has the layout of a transactional key or of a raw key of API V2.
  public static boolean isVersion(byte[] fileKey) {
    return MemComparable.isEncoded(fileKey, 1, fileKey.length - Long.BYTES)
        && fileKey[0] == DataKeys.PREFIX;
  }

  /// Whether a file key is a raw key, given that the file is of API V2.
  public static boolean isRawV2(byte[] fileKey) {
    return isVersion(fileKey) && fileKey[1] == RAW_MODE;
  }

  /// The client's key in a file key that is a version.
  public static byte[] clientKey(byte[] fileKey) {
    checkVersion(fileKey);
    return MemComparable.decode(Arrays.copyOfRange(fileKey, 1, fileKey.length - Long.BYTES));
  }

  /// The timestamp of a file key that is a version.
  public static long timestamp(byte[] fileKey) {
    checkVersion(fileKey);
    return ~ByteBuffer.wrap(fileKey).getLong(fileKey.length - Long.BYTES);
  }

  private static void checkVersion(byte[] fileKey) {
    if (!isVersion(fileKey)) {
      throw malformed(fileKey, "is not an encoded key with a timestamp");
    }
  }

  private static UnusableDataException malformed(byte[] fileKey, String problem) {
    return new UnusableDataException("the key " + Printable.marked(fileKey) + " " + problem);
  }
}
