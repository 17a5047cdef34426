package dev.cairn.coprocessor.mvcc;

import dev.cairn.base.bytes.Key;
import dev.cairn.mvcc.read.GetResult;

/// A scan has reached a key that it cannot read at its timestamp.
public final class KeyErrorException extends RuntimeException {
  private final transient Key key;
  private final transient GetResult result;

  KeyErrorException(Key key, GetResult result) {
    super(null, null, false, false);
    this.key = key;
    this.result = result;
  }

  /// The stored key.
  public Key key() {
    return key;
  }

  /// The lock or the newer version.
  public GetResult result() {
    return result;
  }
}
