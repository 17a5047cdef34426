package dev.cairn.client;

/// The key format of a cluster: `storage.api-version` of its stores.
public enum ApiVersion {
  /// One key space, with or without TTL.
  V1,
  /// Named keyspaces, each with separate raw and transactional keys. TTL is always enabled.
  V2
}
