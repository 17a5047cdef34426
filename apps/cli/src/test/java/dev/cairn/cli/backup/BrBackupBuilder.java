package dev.cairn.cli.backup;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.common.hash.Hashing;
import com.google.common.primitives.Bytes;
import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Crc64;
import dev.cairn.base.bytes.MemComparable;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.engine.rocks.BackupSstWriter;
import dev.cairn.engine.rocks.Compression;
import dev.cairn.mvcc.record.WriteRecord;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import javax.crypto.Cipher;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import kvproto.backup.BackupMeta;
import kvproto.backup.File;
import kvproto.backup.MetaFile;
import kvproto.kvrpcpb.APIVersion;

/// Writes a backup as BR and TiKV do. The data files are `1/0.sst`, `1/1.sst` and so on.
final class BrBackupBuilder {
  private final Path dir;
  private final BackupMeta.Builder meta =
      BackupMeta.newBuilder().setClusterId(7).setBrVersion("BR");
  private byte[] key = new byte[0];

  /// A pair of a file, and the client's pair that it counts as.
  ///
  /// @param counted empty if it counts in another file
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Pair(byte[] key, byte[] value, String counted) {}

  private BrBackupBuilder(Path dir) {
    this.dir = dir;
  }

  static BrBackupBuilder raw(Path dir, APIVersion version, String start, String end) {
    var backup = new BrBackupBuilder(dir);
    backup.meta.setIsRawKv(true).setApiVersion(version);
    backup.meta.addRawRangesBuilder().setStartKey(wire(start)).setEndKey(wire(end));
    return backup;
  }

  static BrBackupBuilder txn(Path dir, long backupTs) {
    var backup = new BrBackupBuilder(dir);
    backup.meta.setIsTxnKv(true).setEndVersion(backupTs);
    return backup;
  }

  static Pair pair(String key, String value) {
    return new Pair(bytes(key), bytes(value), key + value);
  }

  static Pair ttlPair(String key, String value, long expiry) {
    return new Pair(bytes(key), RawFormat.V1TTL.encode(bytes(value), expiry), key + value);
  }

  static Pair v2Pair(String key, long timestamp, String value, long expiry) {
    return new Pair(
        version(key, timestamp), RawFormat.V2.encode(bytes(value), expiry), key + value);
  }

  static Pair v2Deletion(String key, long timestamp) {
    return new Pair(version(key, timestamp), new byte[] {2}, key);
  }

  static byte[] version(String key, long timestamp) {
    return Bytes.concat(MemComparable.encode(bytes(key)), Longs.toByteArray(~timestamp));
  }

  /// Applies to the files that are added afterwards.
  BrBackupBuilder encryptedWith(String hexKey) {
    key = HexFormat.of().parseHex(hexKey);
    return this;
  }

  BrBackupBuilder with(Consumer<BackupMeta.Builder> change) {
    change.accept(meta);
    return this;
  }

  /// Adds a `write` file, and a `default` file if there are long values.
  BrBackupBuilder versions(String start, String end, Map<String, String> pairs) {
    var writes = new ArrayList<Pair>();
    var values = new ArrayList<Pair>();
    new TreeMap<>(pairs)
        .forEach((name, value) -> {
          boolean isShort = value.length() <= WriteRecord.SHORT_VALUE_MAX;
          var record = WriteRecord.of(WriteRecord.Kind.PUT, 10, isShort ? bytes(value) : null);
          writes.add(new Pair(version(name, 11), record.encode(), isShort ? name + value : ""));
          if (!isShort) {
            values.add(new Pair(version(name, 10), bytes(value), name + value));
          }
        });
    file("write", start, end, writes.toArray(Pair[]::new));
    return values.isEmpty() ? this : file("default", start, end, values.toArray(Pair[]::new));
  }

  BrBackupBuilder file(String family, String start, String end, Pair... pairs) {
    var name = "1/" + meta.getFilesCount() + ".sst";
    var file = meta.addFilesBuilder().setName(name).setCf(family);
    file.setStartKey(wire(start)).setEndKey(wire(end)).setCipherIv(iv(meta.getFilesCount()));
    byte[] stored = encrypt(file.getCipherIv(), sst(List.of(pairs)));
    write(name, stored);
    file.setSize(stored.length).setSha256(sha256(stored));
    Arrays.stream(pairs)
        .filter(pair -> !pair.counted().isEmpty())
        .forEach(pair -> count(pair, file));
    return this;
  }

  private static void count(Pair pair, File.Builder file) {
    var crc = new Crc64();
    crc.update(bytes(pair.counted()));
    file.setCrc64Xor(file.getCrc64Xor() ^ crc.value())
        .setTotalKvs(file.getTotalKvs() + 1)
        .setTotalBytes(file.getTotalBytes() + pair.counted().length());
  }

  private byte[] sst(List<Pair> pairs) {
    try {
      var file = Files.createDirectories(dir).resolve("scratch");
      try (var writer = new BackupSstWriter(SystemEnv.create().disk(), file, Compression.ZSTD, 0)) {
        pairs.forEach(pair -> writer.put(Bytes.concat(bytes("z"), pair.key()), pair.value()));
        writer.finish();
      }
      byte[] content = Files.readAllBytes(file);
      Files.delete(file);
      return content;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Moves the list of files into a meta file.
  BrBackupBuilder indexed() {
    byte[] plain = MetaFile.newBuilder().addAllDataFiles(meta.getFilesList()).build().toByteArray();
    var name = "backupmeta.datafile.000000001";
    write(name, encrypt(iv(-1), plain));
    var index = meta.clearFiles().setVersion(1).getFileIndexBuilder();
    index.addMetaFilesBuilder().setName(name).setSha256(sha256(plain)).setCipherIv(iv(-1));
    return this;
  }

  /// Writes the manifest, and returns the directory.
  String finish() {
    byte[] plain = meta.build().toByteArray();
    write("backup.lock", bytes("locked"));
    write(
        "backupmeta",
        key.length == 0 ? plain : Bytes.concat(iv(-2).toByteArray(), encrypt(iv(-2), plain)));
    return dir.toString();
  }

  private byte[] encrypt(ByteString iv, byte[] plain) {
    if (key.length == 0) {
      return plain;
    }
    try {
      var cipher = Cipher.getInstance("AES/CTR/NoPadding");
      cipher.init(
          Cipher.ENCRYPT_MODE,
          new SecretKeySpec(key, "AES"),
          new IvParameterSpec(iv.toByteArray()));
      return cipher.doFinal(plain);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  private void write(String name, byte[] content) {
    try {
      Files.createDirectories(dir.resolve("1"));
      Files.write(dir.resolve(name), content);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static ByteString iv(int number) {
    return sha256(Longs.toByteArray(number)).substring(0, 16);
  }

  private static ByteString sha256(byte[] content) {
    return ByteString.copyFrom(Hashing.sha256().hashBytes(content).asBytes());
  }

  static ByteString wire(String text) {
    return ByteString.copyFrom(bytes(text));
  }

  private static byte[] bytes(String text) {
    return text.getBytes(ISO_8859_1);
  }
}
