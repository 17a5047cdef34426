package dev.cairn.tools.bench;

import static com.google.common.base.Preconditions.checkArgument;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.SplittableRandom;

/// The keys, values and operation mix of a raw benchmark. Keys are [#PREFIX] and a zero-padded
/// number, and values are random bytes.
///
/// @param keySize bytes per key; must fit the prefix and the largest number
/// @param getPercent the percentage of gets; the rest are puts
public record RawWorkloadSpec(int keys, int keySize, int valueSize, int getPercent) {
  /// The prefix of all keys. It leaves room for 100 million keys of 16 bytes.
  public static final String PREFIX = "bench-k/";

  private static final byte[] PREFIX_BYTES = PREFIX.getBytes(StandardCharsets.US_ASCII);
  private static final int VALUES_MIN = 64;
  private static final int VALUES_MAX = 16_384;
  private static final int VALUES_BYTES = 16 << 20;

  public RawWorkloadSpec {
    checkArgument(keys >= 1, "--keys must be at least 1");
    checkArgument(getPercent >= 0 && getPercent <= 100, "--gets must be between 0 and 100");
    checkArgument(valueSize >= 0, "--value-size must not be negative");
    checkArgument(
        PREFIX.length() + Integer.toString(keys - 1).length() <= keySize,
        "--key-size %s is too short for %s keys with the prefix %s",
        keySize,
        keys,
        PREFIX);
  }

  /// The key with this number, from 0.
  public byte[] key(int number) {
    var key = Arrays.copyOf(PREFIX_BYTES, keySize);
    int rest = number;
    for (int at = keySize - 1; at >= PREFIX_BYTES.length; at--) {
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
