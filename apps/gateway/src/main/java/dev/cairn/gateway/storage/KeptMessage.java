package dev.cairn.gateway.storage;

import dev.cairn.gateway.mapping.DeviceMessage;
import dev.cairn.gateway.mapping.Problem;
import java.util.Arrays;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// A message that is not wholly in the history.
///
/// @param storedNames the names of its values that are
/// @param part counts from 1 to `parts`. A payload that is too large for any mapping has several.
public record KeptMessage(
    String source,
    DeviceMessage message,
    Problem problem,
    Set<String> storedNames,
    int part,
    int parts) {
  /// The highest `mqtt.max-payload`.
  private static final int PART_BYTES_MAX = 1 << 20;

  public KeptMessage {
    storedNames = Set.copyOf(storedNames);
  }

  KeptMessage(String source, DeviceMessage message, Problem problem, Set<String> storedNames) {
    this(source, message, problem, storedNames, 1, 1);
  }

  /// Itself, or the parts of a large payload.
  Stream<KeptMessage> split() {
    int count = Math.ceilDiv(message.payload().length, PART_BYTES_MAX);
    return count <= 1
        ? Stream.of(this)
        : IntStream.range(0, count)
            .mapToObj(i -> new KeptMessage(source, slice(i), problem, storedNames, i + 1, count));
  }

  private DeviceMessage slice(int index) {
    int start = index * PART_BYTES_MAX;
    int end = Math.min(start + PART_BYTES_MAX, message.payload().length);
    return new DeviceMessage(
        message.topic(),
        Arrays.copyOfRange(message.payload(), start, end),
        message.arrival(),
        message.isRetained());
  }
}
