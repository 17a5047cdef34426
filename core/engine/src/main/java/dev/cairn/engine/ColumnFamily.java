package dev.cairn.engine;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The column families of an engine. Write batches and flushes are atomic across them.
public enum ColumnFamily {
  /// Raw key-value pairs and transactional values.
  DEFAULT,
  /// Transaction locks.
  LOCK,
  /// Transaction write records.
  WRITE,
  /// Region metadata and apply state, and under [#DATA_PREFIX] the receipts of functions.
  RAFT;

  /// The first byte of a store's replicated keys. Its own metadata sorts before them.
  public static final byte DATA_PREFIX = 'z';

  private final String familyName = name().toLowerCase(Locale.ROOT);

  /// The name on disk and on the wire: `default`, `lock`, `write`, `raft`.
  public String familyName() {
    return familyName;
  }

  /// The data column family with this wire name; the empty name means `default`. Null for any other
  /// name, including `raft`, which clients cannot access.
  public static @Nullable ColumnFamily ofData(String name) {
    return switch (name) {
      case "", "default" -> DEFAULT;
      case "lock" -> LOCK;
      case "write" -> WRITE;
      default -> null;
    };
  }
}
