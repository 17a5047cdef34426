package dev.cairn.it.combined;

/// What can happen to one server. Clients can still reach it, except where noted.
enum Fault {
  KILL,
  /// SIGSTOP.
  FREEZE,
  /// All packets between it and the other servers are dropped.
  PARTITION,
  /// Its packets to the other servers are dropped.
  CANNOT_SEND,
  /// The other servers' packets to it are dropped.
  CANNOT_RECEIVE,
  /// Like [#PARTITION], and clients are cut off too.
  ISOLATION,
  /// A store is cut off from PD only.
  WITHOUT_PD,
  /// All reads and writes of a store's disk block.
  HUNG_DISK;

  boolean appliesToPd() {
    return this != WITHOUT_PD && this != HUNG_DISK;
  }
}
