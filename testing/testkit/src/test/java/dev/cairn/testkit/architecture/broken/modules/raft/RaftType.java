package dev.cairn.testkit.architecture.broken.modules.raft;

/// A type that `base` must not use.
public final class RaftType {
  private RaftType() {}
}
