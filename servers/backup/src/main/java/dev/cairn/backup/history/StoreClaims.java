package dev.cairn.backup.history;

import dev.cairn.backup.format.JsonFile;
import dev.cairn.backup.storage.ExternalStorage;
import dev.cairn.backup.storage.StorageException;
import dev.cairn.backup.storage.StorageUnavailableException;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import kvproto.cairnpb.BackupClaim;
import kvproto.cairnpb.BackupHistoryRecord;
import kvproto.cairnpb.ClaimRequest;
import kvproto.cairnpb.ClaimResponse;
import kvproto.cairnpb.ClaimingStore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Establishes, before a store changes a log or a catalog, that no other copy of the cluster has.
///
/// 1. It lists the claims in the storage. PD issues a new one if all are its own.
/// 2. It writes that claim.
/// 3. It lists again, and PD checks those that have appeared.
///
/// Of two copies that do so at once, at least one sees the other's claim. A copy that is behind
/// stops at the first step, and so does not disturb the other.
///
/// Thread-safe. Calls block, and throw [OtherHistoryException] if PD refuses.
public final class StoreClaims {
  private static final Logger log = LoggerFactory.getLogger(StoreClaims.class);

  private final Function<ClaimRequest, ClaimResponse> pd;
  private final Supplier<ClaimingStore> self;
  private final DiskCounter disk;
  private long counter;
  private boolean isDiskChecked;

  /// @param pd makes the call `ClaimBackupStorage`
  /// @param self describes the store, without its disk counter
  public StoreClaims(
      Function<ClaimRequest, ClaimResponse> pd, Supplier<ClaimingStore> self, DiskCounter disk) {
    this.pd = pd;
    this.self = self;
    this.disk = disk;
  }

  /// Claims the log of a task. The claim covers what the cluster did before this call.
  public void claimLog(ExternalStorage storage, long taskStartTs) {
    var files = ClaimFiles.ofLog(storage, taskStartTs);
    var request = ClaimRequest.newBuilder().setTaskStartTs(taskStartTs).build();
    var response = claim(files, () -> listOrReadLast(files), request);
    JsonFile.write(storage, HistoryFile.OF_LOG, HistoryFile.of(response));
  }

  /// A store needs no right to list a log's storage. It then misses a copy that claims at the same
  /// moment.
  private static List<Claim> listOrReadLast(ClaimFiles files) {
    try {
      return files.list();
    } catch (StorageUnavailableException e) {
      throw e;
    } catch (StorageException _) {
      return readLast(files.storage());
    }
  }

  private static List<Claim> readLast(ExternalStorage storage) {
    try {
      var last = JsonFile.read(storage, HistoryFile.OF_LOG, HistoryFile.class);
      return last == null ? List.of() : last.claims();
    } catch (StorageUnavailableException e) {
      throw e;
    } catch (StorageException _) {
      // Without the right to list, S3 denies the read of a missing object.
      return List.of();
    }
  }

  /// Claims the catalog of a history, and returns PD's record of that history.
  public BackupHistoryRecord claimCatalog(ClaimFiles files, long history) {
    return claim(files, files::list, ClaimRequest.newBuilder().setHistoryId(history).build())
        .getHistory();
  }

  /// Only checks the claims on a catalog, which needs no room in the storage.
  public void checkCatalog(ClaimFiles files, long history) {
    var _ = ask(ClaimRequest.newBuilder().setHistoryId(history), files.list());
  }

  private ClaimResponse claim(
      ClaimFiles files, Supplier<List<Claim>> lister, ClaimRequest request) {
    var before = lister.get();
    var response = ask(request.toBuilder().setIssue(true), before);

    var own = Claim.of(response.getClaimsList().getLast());
    files.add(own);
    var checked = Set.copyOf(before);
    var appeared =
        lister.get().stream().filter(one -> !own.covers(one) && !checked.contains(one)).toList();
    if (!appeared.isEmpty()) {
      var _ = ask(request.toBuilder(), appeared);
    }
    try {
      files.trim(before);
    } catch (StorageException e) {
      log.atDebug()
          .setCause(e)
          .log("cannot delete old claims; a truncation of the log does so too");
    }
    return response;
  }

  /// @param found oldest first
  private synchronized ClaimResponse ask(ClaimRequest.Builder request, List<Claim> found) {
    if (!isDiskChecked) {
      checkDisk();
    }
    if (request.getIssue() && disk.raiseTo(counter + 1)) {
      counter++;
    }
    var lastOfTerm = new TreeMap<Long, BackupClaim>();
    found.forEach(claim -> lastOfTerm.put(claim.term(), claim.encode()));
    var response = send(request.addAllFound(lastOfTerm.values()));
    if (!response.getRefusal().isEmpty()) {
      throw new OtherHistoryException(response.getRefusal());
    }
    return response;
  }

  /// Tells PD if the store has gone back to a copy without it.
  private void checkDisk() {
    counter = disk.read();
    if (send(ClaimRequest.newBuilder()).getDiskCounter() > counter) {
      var _ = send(ClaimRequest.newBuilder().setDiskWentBack(true));
    }
    isDiskChecked = true;
  }

  private ClaimResponse send(ClaimRequest.Builder request) {
    return pd.apply(request.setStore(self.get().toBuilder().setDiskCounter(counter)).build());
  }
}
