package dev.cairn.client.policy;

/// Which replica serves a read. All modes return the same data. A client with labels chooses the
/// nearest replica for `FOLLOWER` and `STALE`, even if that is the leader.
public enum ReadMode {
  /// The leader of the Region.
  LEADER,
  /// A follower, after it has confirmed with the leader that it is up to date.
  FOLLOWER,
  /// Any replica, without contacting the leader. The leader serves the read instead if the snapshot
  /// is too recent for that replica, which lags by a second or two.
  STALE
}
