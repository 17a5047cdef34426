package dev.cairn.engine;

/// Receives the keys that one batch or [Engine#ingest] call puts into a column family. Runs on the
/// writing thread; must be fast and must not throw or write.
public interface PutListener {
  /// Called before `key` becomes readable; the put may still be abandoned. Do not modify the key.
  void comes(byte[] key);

  /// Called after the last key, when the puts are readable or have been abandoned.
  default void over() {}
}
