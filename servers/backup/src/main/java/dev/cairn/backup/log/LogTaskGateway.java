package dev.cairn.backup.log;

import com.google.protobuf.ByteString;
import dev.cairn.backup.storage.ExternalStorage;
import dev.cairn.base.history.HistoryBreak;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import kvproto.cairnpb.GetDefinitionsResponse;

/// The calls of a store's log backup to PD. Only [#claim] blocks, and every future completes
/// eventually.
public interface LogTaskGateway {
  /// Sends a report and returns the task, if there is one.
  CompletableFuture<Optional<LogTask>> heartbeat(LogReport report);

  /// A timestamp that is allocated after this call.
  CompletableFuture<Long> timestamp();

  /// The breaks in history that are open or ended after `timestamp`.
  CompletableFuture<List<HistoryBreak>> breaksAfter(long timestamp);

  /// PD's definitions, or only their digest if it is `knownDigest`. Empty if PD offers none.
  default CompletableFuture<Optional<GetDefinitionsResponse>> definitions(ByteString knownDigest) {
    return CompletableFuture.completedFuture(Optional.empty());
  }

  /// The start ts of the transactions that a damaged record keeps locked, as of the last heartbeat.
  default Set<Long> damagedTxns() {
    return Set.of();
  }

  /// Precedes each change of a task's log; see [dev.cairn.backup.history.StoreClaims#claimLog]. A
  /// PD without claims needs none.
  default void claim(ExternalStorage log, long taskStartTs) {}
}
