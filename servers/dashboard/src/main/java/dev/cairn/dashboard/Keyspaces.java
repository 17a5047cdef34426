package dev.cairn.dashboard;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.Printable;
import dev.cairn.pd.schedule.driver.PlacementDriver;
import dev.cairn.pd.service.keyspace.KeyspaceException;
import dev.cairn.pd.service.keyspace.KeyspaceManager;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// Translates between keyspace names and the four bytes with which API V2 starts a key.
record Keyspaces(PlacementDriver driver, KeyspaceManager manager) {
  private static final int PREFIX_BYTES = 4;
  private static final int ID_MASK = 0xFFFFFF;
  private static final char RAW_MODE = 'r';
  private static final char TXN_MODE = 'x';

  /// A key as its client knows it.
  ///
  /// @param keyspace null if the key is in none, or is redacted
  record ClientKey(@Nullable String keyspace, KeyJson key) {}

  /// The keyspace's name, or its id if PD does not know it.
  String name(int id) {
    try {
      return manager.get(id).getName();
    } catch (KeyspaceException _) {
      return Integer.toString(id);
    }
  }

  /// A key from a store's report, without its prefix.
  ClientKey shown(ByteString reported, ViewRequest request) {
    var whole = request.reportedKey(reported);
    if (whole.equals(KeyJson.REDACTED) || !hasPrefix(reported.toByteArray())) {
      return new ClientKey(null, whole);
    }
    var text = Printable.readable(reported.substring(PREFIX_BYTES).toByteArray());
    return new ClientKey(
        name(reported.asReadOnlyByteBuffer().slice().getInt() & ID_MASK),
        new KeyJson(text, whole.hex(), false, whole.truncated()));
  }

  /// The key as the stores get it. If no `keyspace` is named, it may have its prefix already.
  Key withPrefix(Key key, String keyspace, boolean isRaw) {
    if (!driver.isApiV2() || (keyspace.isEmpty() && startsWithKnownPrefix(key.bytes()))) {
      return key;
    }
    int id = id(keyspace.isEmpty() ? KeyspaceManager.DEFAULT : keyspace);
    return Key.of(
        ByteBuffer.allocate(PREFIX_BYTES + key.length())
            .putInt((isRaw ? RAW_MODE : TXN_MODE) << 24 | id)
            .put(key.bytes())
            .array());
  }

  private int id(String name) {
    try {
      return manager.get(name).getId();
    } catch (KeyspaceException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  private boolean hasPrefix(byte[] key) {
    return key.length >= PREFIX_BYTES
        && (key[0] == RAW_MODE || key[0] == TXN_MODE)
        && driver.isApiV2();
  }

  private boolean startsWithKnownPrefix(byte[] key) {
    return hasPrefix(key) && (ByteBuffer.wrap(key).getInt() & ID_MASK) < manager.nextId();
  }
}
