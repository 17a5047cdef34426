package dev.cairn.engine.replicated;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/// The GC safe point of every key. Keys are user keys, not memcomparable-encoded. A key that starts
/// with `x` and the three-byte id of a listed keyspace has that keyspace's safe point; every other
/// key has the cluster-wide one.
///
/// ```
/// encoded = cluster-wide(8) { keyspace id(4) safe point(8) }     big-endian, ids ascending
/// ```
///
/// @param clusterWide the safe point outside the listed keyspaces
/// @param keyspaces the safe points of the keyspaces with keyspace-level GC, by id
public record GcSafePoints(long clusterWide, Map<Integer, Long> keyspaces) {
  /// Nothing may be collected.
  public static final GcSafePoints NONE = of(0);

  private static final int KEYSPACE_ID_MAX = 0xff_ffff;
  private static final byte TXN_MODE = 'x';
  private static final int ENTRY_BYTES = Integer.BYTES + Long.BYTES;

  /// Throws [IllegalArgumentException] for a keyspace id that does not fit three bytes.
  public GcSafePoints {
    keyspaces = Map.copyOf(keyspaces);
    for (int id : keyspaces.keySet()) {
      if (id < 0 || id > KEYSPACE_ID_MAX) {
        throw new IllegalArgumentException("invalid keyspace id " + Integer.toUnsignedString(id));
      }
    }
  }

  /// The same safe point for all keys.
  public static GcSafePoints of(long clusterWide) {
    return new GcSafePoints(clusterWide, Map.of());
  }

  /// The safe point of one key.
  public long forKey(byte[] userKey) {
    return keyspaces.isEmpty() ? clusterWide : forKeyspace(keyspaceOf(userKey));
  }

  /// The highest safe point from `startUserKey` up to `endUserKey` (exclusive; empty: unbounded).
  /// For an empty range, the safe point of its start.
  public long maxIn(byte[] startUserKey, byte[] endUserKey) {
    int first = keyspaceOf(startUserKey);
    long max = forKeyspace(first);
    if (first >= 0 && !isBeforeEnd(endOf(first), endUserKey)) {
      return max;
    }
    for (var keyspace : keyspaces.entrySet()) {
      int id = keyspace.getKey();
      byte[] end = endOf(id);
      if (Arrays.compareUnsigned(startUserKey, end) < 0 && isBeforeEnd(startOf(id), endUserKey)) {
        max = later(max, keyspace.getValue());
        if (isBeforeEnd(end, endUserKey)) {
          max = later(max, forKey(end));
        }
      }
    }
    return max;
  }

  /// The highest safe point of any key.
  public long max() {
    long max = clusterWide;
    for (long safePoint : keyspaces.values()) {
      max = later(max, safePoint);
    }
    return max;
  }

  /// For every key, the later of its two safe points. A value that does not list a keyspace gives
  /// it the cluster-wide point, so merge only complete values, never `of(forKey(key))`.
  public GcSafePoints merge(GcSafePoints other) {
    var merged = new HashMap<>(keyspaces);
    merged.putAll(other.keyspaces);
    merged.replaceAll((id, _) -> later(forKeyspace(id), other.forKeyspace(id)));
    return new GcSafePoints(later(clusterWide, other.clusterWide), merged);
  }

  /// The encoded form; equal values have equal bytes.
  public byte[] encode() {
    var out = ByteBuffer.allocate(Long.BYTES + keyspaces.size() * ENTRY_BYTES).putLong(clusterWide);
    new TreeMap<>(keyspaces).forEach((id, safePoint) -> out.putInt(id).putLong(safePoint));
    return out.array();
  }

  /// Reads what [#encode] wrote. Throws [IllegalArgumentException] if the bytes are malformed.
  public static GcSafePoints decode(byte[] encoded) {
    if (encoded.length % ENTRY_BYTES != Long.BYTES) {
      throw new IllegalArgumentException("invalid length of GC safe points: " + encoded.length);
    }
    var in = ByteBuffer.wrap(encoded);
    long clusterWide = in.getLong();
    var keyspaces = new HashMap<Integer, Long>();
    while (in.hasRemaining()) {
      keyspaces.put(in.getInt(), in.getLong());
    }
    return new GcSafePoints(clusterWide, keyspaces);
  }

  private long forKeyspace(int id) {
    var own = keyspaces.get(id);
    return own == null ? clusterWide : own;
  }

  /// -1 for a key outside all keyspaces.
  private static int keyspaceOf(byte[] userKey) {
    return userKey.length >= Integer.BYTES && userKey[0] == TXN_MODE
        ? ByteBuffer.wrap(userKey).getInt() & KEYSPACE_ID_MAX
        : -1;
  }

  private static byte[] startOf(int keyspace) {
    return ByteBuffer.allocate(Integer.BYTES).putInt((TXN_MODE << 24) + keyspace).array();
  }

  /// The bound at which clients end a scan of the keyspace.
  private static byte[] endOf(int keyspace) {
    return startOf(keyspace + 1);
  }

  private static boolean isBeforeEnd(byte[] key, byte[] end) {
    return end.length == 0 || Arrays.compareUnsigned(key, end) < 0;
  }

  private static long later(long one, long other) {
    return Long.compareUnsigned(one, other) > 0 ? one : other;
  }
}
