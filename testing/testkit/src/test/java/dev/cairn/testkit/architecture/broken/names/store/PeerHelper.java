package dev.cairn.testkit.architecture.broken.names.store;

/// Has a catch-all name.
record PeerHelper(int peers) {}
