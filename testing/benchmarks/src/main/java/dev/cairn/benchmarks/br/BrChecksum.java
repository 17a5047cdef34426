package dev.cairn.benchmarks.br;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Crc64;
import kvproto.backup.BackupMeta;

/// The checksum of a set of pairs, which does not depend on their order.
public record BrChecksum(long crc64xor, long pairs, long bytes) {
  public static final BrChecksum EMPTY = new BrChecksum(0, 0, 0);

  /// The checksum of one pair.
  public static BrChecksum of(byte[] key, byte[] value) {
    var crc = new Crc64();
    crc.update(key);
    crc.update(value);
    return new BrChecksum(crc.value(), 1, (long) key.length + value.length);
  }

  /// The checksum that a backup records for the files whose range starts with `prefix`.
  public static BrChecksum ofFiles(BackupMeta meta, ByteString prefix) {
    return meta.getFilesList().stream()
        .filter(file -> file.getStartKey().startsWith(prefix))
        .map(file -> new BrChecksum(file.getCrc64Xor(), file.getTotalKvs(), file.getTotalBytes()))
        .reduce(EMPTY, BrChecksum::plus);
  }

  /// The checksum of both sets.
  public BrChecksum plus(BrChecksum other) {
    return new BrChecksum(crc64xor ^ other.crc64xor, pairs + other.pairs, bytes + other.bytes);
  }
}
