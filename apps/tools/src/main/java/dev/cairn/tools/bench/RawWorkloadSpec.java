package dev.cairn.tools.bench;

import java.util.SplittableRandom;

/// The keys, values and operation mix of a raw benchmark. Keys are zero-padded numbers and values
/// are random bytes.
///
/// @param keySize bytes per key; must fit the largest number
/// @param getPercent the percentage of gets; the rest are puts
public record RawWorkloadSpec(int keys, int keySize, int valueSize, int getPercent) {
  private static final int VALUES_MIN = 64;
  private static final int VALUES_MAX = 16_384;
  private static final int VALUES_BYTES = 16 << 20;

  public RawWorkloadSpec {
    require(keys >= 1, "--keys must be at least 1");
    require(getPercent >= 0 && getPercent <= 100, "--gets must be between 0 and 100");
    require(valueSize >= 0, "--value-size must not be negative");
    require(
        Integer.toString(keys - 1).length() <= keySize,
        "--key-size " + keySize + " is too short for " + keys + " keys");
  }

  private static void require(boolean condition, String message) {
    if (!condition) {
      throw new IllegalArgumentException(message);
    }
  }

  /// The key with this number, from 0.
  public byte[] key(int number) {
    var key = new byte[keySize];
    int rest = number;
    for (int at = keySize - 1; at >= 0; at--) {
      key[at] = (byte) ('0' + rest % 10);
      rest /= 10;
    }
    return key;
  }

  /// Values shared by all clients, so that generating values is not measured. They are so many that
  /// a block of the engine rarely holds one twice, which compression would remove.
  byte[][] values(SplittableRandom random) {
    int count = Math.clamp(VALUES_BYTES / Math.max(1, valueSize), VALUES_MIN, VALUES_MAX);
    var values = new byte[count][valueSize];
    for (var value : values) {
      random.nextBytes(value);
    }
    return values;
  }
}
