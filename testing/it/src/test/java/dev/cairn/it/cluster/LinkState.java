package dev.cairn.it.cluster;

/// The state of proxied connections.
public enum LinkState {
  /// Bytes are forwarded.
  OPEN,
  /// Existing and new connections are reset.
  CUT,
  /// Bytes are held in both directions, and delivered in order when the link reopens.
  STALLED
}
