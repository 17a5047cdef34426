package dev.cairn.tools.bench;

import java.util.SplittableRandom;

/// The keys, values and operation mix of a raw benchmark. Keys are zero-padded numbers and values
/// are random bytes.
///
/// @param keySize bytes per key; must fit the largest number
/// @param getPercent the percentage of gets; the rest are puts
public record RawWorkloadSpec(int keys, int keySize, int valueSize, int getPercent) {
  private static final int VALUES = 64;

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

  byte[] key(int number) {
    var key = new byte[keySize];
    int rest = number;
    for (int at = keySize - 1; at >= 0; at--) {
      key[at] = (byte) ('0' + rest % 10);
      rest /= 10;
    }
    return key;
  }

  /// A few values shared by all clients, so that generating values is not measured.
  byte[][] values(SplittableRandom random) {
    var values = new byte[VALUES][valueSize];
    for (var value : values) {
      random.nextBytes(value);
    }
    return values;
  }
}
