package dev.cairn.store.region;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import java.nio.ByteBuffer;

/// The keys of a store's local metadata, in the `raft` column family.
///
/// ```
/// store ident   = 0x01 0x01
/// probe         = 0x01 0x04
/// GC safe point = 0x01 0x05
/// receipt slot  = 0x01 0x06
/// write summary = 0x01 0x07
/// region state  = 0x01 0x03 region(8, big-endian) 0x01
/// apply state   = 0x01 0x03 region(8, big-endian) 0x02
/// restored at   = 0x01 0x03 region(8, big-endian) 0x03
/// measurement   = 0x01 0x03 region(8, big-endian) 0x04
/// ```
public final class LocalKeys {
  private static final byte LOCAL = 0x01;
  private static final byte IDENT = 0x01;
  private static final byte REGION = 0x03;
  private static final byte PROBE_TAG = 0x04;
  private static final byte REGION_STATE = 0x01;
  private static final byte APPLY_STATE = 0x02;
  private static final byte RESTORED_AT = 0x03;
  private static final byte MEASUREMENT = 0x04;

  /// The key of the store's identity.
  static final byte[] STORE_IDENT = {LOCAL, IDENT};

  /// The dummy key that [EngineProbe] writes.
  static final byte[] PROBE = {LOCAL, PROBE_TAG};

  /// See [StoreSafePoints].
  static final byte[] GC_SAFE_POINTS = {LOCAL, 0x05};

  /// See [StoredReceipts].
  static final byte[] RECEIPT_SLOT = {LOCAL, 0x06};

  /// What is known about the `write` column family without reading it.
  public static final Key WRITE_SUMMARY = Key.of(new byte[] {LOCAL, 0x07});

  /// The range of all per-Region keys.
  public static final KeyRange REGIONS =
      new KeyRange(Key.of(new byte[] {LOCAL, REGION}), Key.of(new byte[] {LOCAL, REGION + 1}));

  private LocalKeys() {}

  static byte[] regionState(long region) {
    return key(region, REGION_STATE);
  }

  static byte[] applyState(long region) {
    return key(region, APPLY_STATE);
  }

  static byte[] restoredAt(long region) {
    return key(region, RESTORED_AT);
  }

  static byte[] measurement(long region) {
    return key(region, MEASUREMENT);
  }

  static boolean isRegionState(byte[] key) {
    return key.length == 11 && key[10] == REGION_STATE;
  }

  private static byte[] key(long region, byte suffix) {
    return ByteBuffer.allocate(11).put(LOCAL).put(REGION).putLong(region).put(suffix).array();
  }
}
