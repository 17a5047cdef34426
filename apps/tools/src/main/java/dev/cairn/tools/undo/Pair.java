package dev.cairn.tools.undo;

import com.google.protobuf.ByteString;

/// A key as the client names it, and its value.
///
/// @param expiry in Unix seconds, or [#NEVER]
public record Pair(ByteString key, ByteString value, long expiry) {
  /// The expiry of a pair without a TTL.
  public static final long NEVER = 0;
}
