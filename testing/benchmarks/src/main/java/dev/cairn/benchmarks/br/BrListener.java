package dev.cairn.benchmarks.br;

import kvproto.kvrpcpb.LockInfo;
import kvproto.pdpb.Region;

/// Lets a test observe a [BrClient] and inject faults at exact points. Several threads call it at
/// once and wait for it. A [BrException] or an error that it throws ends the command.
public interface BrListener {
  /// A store has reported a lock that blocks the backup. The client has not resolved it yet.
  default void onLock(LockInfo lock) {}

  /// Every replica has downloaded the Region's files, and the ingest follows.
  default void onDownloaded(Region region) {}

  /// A step has failed and will be repeated. `cause` has the error in protobuf's text format, or
  /// the gRPC status.
  default void onRetry(String cause) {}
}
