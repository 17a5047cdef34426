package dev.cairn.multiraft.transport;

import dev.cairn.engine.replicated.DiskUsage;

/// The sender's Region epoch and disk usage, attached to every message. Both epoch numbers only
/// increase.
///
/// @param confVer increases with each conf change
/// @param version increases with each split or merge
/// @param disk disk usage of the sender's store
public record MessageEpoch(long confVer, long version, DiskUsage disk) {
  /// For groups whose epoch never changes, and for uninitialized senders.
  public static final MessageEpoch ZERO = new MessageEpoch(0, 0);

  /// Creates an epoch with normal disk usage.
  public MessageEpoch(long confVer, long version) {
    this(confVer, version, DiskUsage.NORMAL);
  }
}
