package dev.cairn.cli.ctl;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.MemComparable;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

/// Converts a client's key to the form that Region bounds have, as `--txn` and `--keyspace` ask.
record StoredKeyFormat(boolean txn, @Nullable Integer keyspace) {
  private static final int KEYSPACE_MAX = (1 << 24) - 1;
  private static final int RAW_MODE = 'r';
  private static final int TXN_MODE = 'x';

  /// Rejects a keyspace ID that is out of range as a usage error of `command`.
  static StoredKeyFormat of(CommandLine command, boolean txn, @Nullable Integer keyspace) {
    if (keyspace != null && (keyspace < 0 || keyspace > KEYSPACE_MAX)) {
      throw new ParameterException(
          command, "--keyspace must be between 0 and %,d".formatted(KEYSPACE_MAX));
    }
    return new StoredKeyFormat(txn, keyspace);
  }

  ByteString encode(ByteString key) {
    if (keyspace == null) {
      return txn ? memComparable(key) : key;
    }
    return memComparable(prefix(keyspace, 0).concat(key));
  }

  /// The key after all keys of the keyspace; empty without one.
  ByteString end() {
    return keyspace == null ? ByteString.EMPTY : memComparable(prefix(keyspace, 1));
  }

  private ByteString prefix(int id, int offset) {
    int mode = txn ? TXN_MODE : RAW_MODE;
    return ByteString.copyFrom(
        ByteBuffer.allocate(Integer.BYTES).putInt((mode << 24 | id) + offset).array());
  }

  private static ByteString memComparable(ByteString key) {
    return ByteString.copyFrom(MemComparable.encode(key.toByteArray()));
  }
}
