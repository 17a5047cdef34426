package dev.cairn.gateway.mapping;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.base.Utf8;
import com.google.common.hash.Hashing;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/// The values that a device measured at one time.
///
/// @param nanos since 1970
/// @param id tells readings of the same device and time apart, and is the same for a redelivery
public record Reading(String device, long nanos, long id, List<Value> values) {
  public static final int VALUES_MAX = 1_000;

  private static final Duration CLOCK_LEAD_MAX = Duration.ofMinutes(10);
  private static final int DEVICE_BYTES_MAX = 128;

  /// One value.
  public record Value(Series series, double number) {}

  public Reading {
    checkDevice(device);
    checkArgument(nanos > 0, "the time is not after 1970");
    checkArgument(!values.isEmpty(), "it has none of the mapped values");
    checkArgument(values.size() <= VALUES_MAX, "it has more than %s values", VALUES_MAX);
    values = List.copyOf(values);
  }

  /// A reading that is identified by its values.
  public static Reading of(String device, long nanos, List<Value> values) {
    var id = Hashing.murmur3_128().newHasher();
    values.forEach(value -> id.putUnencodedChars(value.series.format("")).putDouble(value.number));
    return new Reading(device, nanos, id.hash().asLong(), values);
  }

  public static void checkDevice(String device) {
    checkArgument(
        !device.isEmpty()
            && device.length() <= DEVICE_BYTES_MAX
            && Utf8.encodedLength(device) <= DEVICE_BYTES_MAX
            && device.indexOf(0) < 0,
        "a device's name must have 1 to %s bytes, and no zero byte",
        DEVICE_BYTES_MAX);
  }

  /// Whether a time is too far ahead. It would stay the latest, and hide the real values until
  /// then.
  public static boolean isInFuture(long nanos, Instant now) {
    return nanos > toNanos(now.plus(CLOCK_LEAD_MAX));
  }

  /// Saturates outside the years 1678 to 2262.
  public static long toNanos(Instant time) {
    return TimeUnit.NANOSECONDS.convert(Duration.ofSeconds(time.getEpochSecond(), time.getNano()));
  }

  /// The names of its values.
  public Set<String> names() {
    return values.stream().map(value -> value.series.name()).collect(Collectors.toSet());
  }

  public Instant time() {
    return Instant.EPOCH.plusNanos(nanos);
  }
}
