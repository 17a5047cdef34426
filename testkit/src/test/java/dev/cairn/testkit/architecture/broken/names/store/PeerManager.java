package dev.cairn.testkit.architecture.broken.names.store;

/// Does anything.
record PeerManager(int peers) {}
