package dev.cairn.server.raw;

import kvproto.kvrpcpb.KeyError;
import kvproto.kvrpcpb.KvPair;

/// Reports errors in responses that have no `error` field.
final class ErrorPairs {
  private ErrorPairs() {}

  /// Builds the single pair of a failed response.
  static KvPair failed(String text) {
    return KvPair.newBuilder().setError(KeyError.newBuilder().setAbort(text)).build();
  }
}
