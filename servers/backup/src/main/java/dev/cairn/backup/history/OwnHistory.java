package dev.cairn.backup.history;

import dev.cairn.backup.storage.ExternalStorage;
import dev.cairn.backup.storage.StorageException;
import dev.cairn.rpc.placement.PdClient;
import kvproto.cairnpb.ClaimRequest;
import kvproto.cairnpb.ClaimResponse;

/// Asks PD which backups are those of its cluster, and not of a copy. Blocking; it issues no claim.
public record OwnHistory(PdClient pd) {
  /// The id of the current history's catalog in a schedule's storage.
  public long catalog() {
    long history = ask(ClaimRequest.newBuilder()).getHistory().getId();
    return history == 0 ? PdClient.await(pd.clusterId()) : history;
  }

  /// Throws [StorageException] if a copy of the cluster has continued `log` under the current
  /// history. A copy that has not written backups yet still has the history of its original.
  public void requireOwn(ExternalStorage log) {
    HistoryFile.read(log, HistoryFile.OF_LOG)
        .ifPresent(file -> {
          var request = ClaimRequest.newBuilder();
          file.claims().forEach(claim -> request.addFound(claim.encode()));
          var response = ask(request);
          var refusal = response.getRefusal();
          if (response.getHistory().getId() == file.history() && !refusal.isEmpty()) {
            throw new StorageException(
                "cannot use the log in %s, because %s".formatted(log.location(), refusal));
          }
        });
  }

  private ClaimResponse ask(ClaimRequest.Builder request) {
    return PdClient.await(pd.logTask().claimFullBackup(request.build()));
  }
}
