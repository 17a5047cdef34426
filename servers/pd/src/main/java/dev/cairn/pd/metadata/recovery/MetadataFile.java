package dev.cairn.pd.metadata.recovery;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.base.format.FormatLevel;
import dev.cairn.pd.metadata.format.StoredFormatLevels;
import dev.cairn.pd.metadata.kv.MetaKeys;
import dev.cairn.pd.metadata.kv.MetaNumberCodec;
import dev.cairn.pd.metadata.kv.MetaView;
import dev.cairn.pd.metadata.kv.RecoveryHooks;
import dev.cairn.raft.log.Entry;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// A saved copy of PD's metadata. Immutable.
///
/// ```
/// file  = "CAIRN-PD" version(4) saved(8) entry* checksum(4)
/// entry = length(4) key length(4) value
/// ```
///
/// Numbers are big-endian. `version` is 1, `saved` is in Unix ms, and `checksum` is the CRC-32C of
/// all bytes before it. The keys are those of [MetaKeys], except for the members, which belong to
/// the new PD, and the Regions, which the stores know better. The log backup task has no
/// credentials.
public final class MetadataFile implements MetaView {
  /// The largest file that fits a request to a PD with a heap of 2 GiB or more.
  public static final int BYTES_MAX = 180 << 20;

  /// Stands for no file.
  static final MetadataFile NONE = new MetadataFile(0, new TreeMap<>());

  private static final byte[] MAGIC = "CAIRN-PD".getBytes(US_ASCII);
  private static final int VERSION = 1;
  private static final int HEADER_BYTES = MAGIC.length + Integer.BYTES + Long.BYTES;
  private static final List<String> LEFT_OUT =
      List.of("member/", "learner/", "former-member/", "region/", "rescue/", "recovery/");

  private final long savedMillis;
  private final NavigableMap<Key, byte[]> entries;

  private MetadataFile(long savedMillis, NavigableMap<Key, byte[]> entries) {
    this.savedMillis = savedMillis;
    this.entries = entries;
  }

  /// Copies the metadata as of one moment.
  public static MetadataFile capture(MetaView meta, long nowMillis, RecoveryHooks hooks) {
    var entries = new TreeMap<Key, byte[]>();
    for (var entry : meta.range(KeyRange.ALL, Integer.MAX_VALUE)) {
      if (isSaved(entry.key())) {
        entries.put(entry.key(), entry.value());
      }
    }
    hooks.beforeSave(entries);
    return new MetadataFile(nowMillis, entries);
  }

  static boolean isSaved(Key key) {
    return LEFT_OUT.stream().noneMatch(new String(key.bytes(), ISO_8859_1)::startsWith);
  }

  /// The id of the cluster that it was saved from.
  public long cluster() {
    return MetaNumberCodec.read(this, MetaKeys.CLUSTER_ID, 0);
  }

  /// When it was saved, in Unix milliseconds.
  public long savedMillis() {
    return savedMillis;
  }

  @Override
  public byte @Nullable [] get(Key key) {
    return entries.get(key);
  }

  @Override
  public List<Entry> range(KeyRange range, int limit) {
    return entries.tailMap(range.start(), true).entrySet().stream()
        .takeWhile(entry -> range.contains(entry.getKey()))
        .limit(limit)
        .map(entry -> new Entry(entry.getKey(), entry.getValue()))
        .toList();
  }

  /// The content of the file. Throws [CairnException] if it would be too large to restore.
  public byte[] encode() {
    long size = (long) HEADER_BYTES + Integer.BYTES;
    for (var entry : entries.entrySet()) {
      size += 2L * Integer.BYTES + entry.getKey().length() + entry.getValue().length;
    }
    if (size > BYTES_MAX) {
      throw new CairnException(
          ErrorCode.REQUEST_FAILED,
          "PD's metadata has %d bytes, but a file can hold %d; compact the etcd history"
              .formatted(size, BYTES_MAX));
    }
    var out = ByteBuffer.allocate((int) size).put(MAGIC).putInt(VERSION).putLong(savedMillis);
    entries.forEach(
        (key, value) -> out.putInt(key.length()).put(key.bytes()).putInt(value.length).put(value));
    return out.putInt(checksum(out.array())).array();
  }

  /// Parses a file that errors call `name`. Throws [CairnException]: CONFIG_INVALID if it is
  /// another kind of file or damaged, and DATA_VERSION_UNKNOWN if it is too new.
  public static MetadataFile decode(byte[] bytes, String name) {
    if (!Arrays.equals(MAGIC, Arrays.copyOf(bytes, MAGIC.length))) {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID,
          name + " is not a PD metadata file, as `cairn ctl metadata save` writes");
    }
    var in = ByteBuffer.wrap(bytes);
    int end = bytes.length - Integer.BYTES;
    if (end < HEADER_BYTES || in.getInt(end) != checksum(bytes)) {
      throw damaged(name, "its checksum does not match");
    }
    int version = in.position(MAGIC.length).limit(end).getInt();
    if (version != VERSION) {
      throw new CairnException(
          ErrorCode.DATA_VERSION_UNKNOWN,
          "%s has version %d, but this release reads version %d".formatted(name, version, VERSION));
    }
    long savedMillis = in.getLong();
    var entries = new TreeMap<Key, byte[]>();
    while (in.hasRemaining()) {
      var key = Key.of(field(in, name));
      if (!isSaved(key)) {
        throw damaged(name, "it has the key " + key);
      }
      entries.put(key, field(in, name));
    }
    var file = new MetadataFile(savedMillis, entries);
    file.check(name);
    return file;
  }

  private void check(String name) {
    if (get(MetaKeys.BOOTSTRAPPED) == null || cluster() <= 0) {
      throw damaged(name, "it names no cluster");
    }
    var required = new StoredFormatLevels(this).required();
    if (!FormatLevel.SUPPORTED.includes(required)) {
      throw new CairnException(
          ErrorCode.DATA_VERSION_UNKNOWN,
          "%s needs format level %s, but this release supports %s"
              .formatted(name, required, FormatLevel.SUPPORTED));
    }
  }

  private static byte[] field(ByteBuffer in, String name) {
    int length = in.remaining() < Integer.BYTES ? -1 : in.getInt();
    if (length < 0 || length > in.remaining()) {
      throw damaged(name, "an entry extends beyond its end");
    }
    byte[] field = new byte[length];
    in.get(field);
    return field;
  }

  private static int checksum(byte[] file) {
    var crc = new CRC32C();
    crc.update(file, 0, file.length - Integer.BYTES);
    return (int) crc.getValue();
  }

  private static CairnException damaged(String name, String reason) {
    return new CairnException(
        ErrorCode.CONFIG_INVALID,
        "%s is damaged or truncated: %s; use another copy, or recover without one"
            .formatted(name, reason));
  }
}
