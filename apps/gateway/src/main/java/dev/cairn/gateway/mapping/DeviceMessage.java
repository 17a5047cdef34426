package dev.cairn.gateway.mapping;

import com.google.common.hash.Hashing;
import java.time.Instant;

/// A message as it was received.
///
/// @param topic for OPC UA, the node id
/// @param payload must not be changed
/// @param arrival by the cluster's time
/// @param isRetained whether the broker sent it from its retained messages, so that its age is
///   unknown
@SuppressWarnings("ArrayRecordComponent") // decoders take an array, and messages are not compared
public record DeviceMessage(String topic, byte[] payload, Instant arrival, boolean isRetained) {
  /// The same for a redelivery.
  public long id() {
    return Hashing.murmur3_128()
        .newHasher()
        .putBytes(payload)
        .putUnencodedChars(topic)
        .hash()
        .asLong();
  }
}
