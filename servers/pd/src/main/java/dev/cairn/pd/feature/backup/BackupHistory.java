package dev.cairn.pd.feature.backup;

import dev.cairn.base.env.RandomSource;
import dev.cairn.pd.metadata.kv.MetaBatch;
import dev.cairn.pd.metadata.kv.MetaKeys;
import dev.cairn.pd.metadata.kv.MetaMessages;
import dev.cairn.pd.metadata.kv.MetaStore;
import dev.cairn.pd.metadata.kv.MetaView;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.LongSupplier;
import kvproto.cairnpb.BackupClaim;
import kvproto.cairnpb.BackupHistoryRecord;
import kvproto.cairnpb.ClaimRequest;
import kvproto.cairnpb.ClaimResponse;
import kvproto.cairnpb.ClaimingStore;
import kvproto.cairnpb.LogTaskInfo;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Notices, during a PD leader's term, that the cluster is not the one that last wrote its backups.
///
/// Every change of a backup storage is preceded by a *claim*, which is durable here before it is
/// written there. A cluster that finds a claim which it has not issued is therefore a copy from
/// before that claim. It begins a new *history*: its log backup task ends, and its schedule starts
/// again with an empty catalog. See docs/internals/backup-histories.md.
///
/// Thread-safe. Calls may block on PD's Raft log, and are safe to repeat.
public final class BackupHistory {
  static final int TERMS_MAX = 4096;

  private static final Logger log = LoggerFactory.getLogger(BackupHistory.class);

  private final MetaStore meta;
  private final LogBackupTasks tasks;
  private final LongSupplier timestamps;
  private final RandomSource random;

  /// Not the Raft term, which two copies of a cluster would share.
  private final long term;

  /// The last claim of each term, oldest first.
  private final SequencedMap<Long, BackupClaim> claims = new LinkedHashMap<>();

  /// Whether a store has claimed in this term.
  private boolean hasStoreClaimed;

  /// Whether a store has claimed in this term from its recorded machine.
  private boolean hasKnownMachineClaimed;

  public BackupHistory(
      MetaStore meta, LogBackupTasks tasks, LongSupplier timestamps, RandomSource random) {
    this.meta = meta;
    this.tasks = tasks;
    this.timestamps = timestamps;
    this.random = random;
    this.term = random.nextLong();
    meta.range(MetaKeys.BACKUP_CLAIMS, Integer.MAX_VALUE).stream()
        .map(entry -> MetaMessages.read(meta, entry.key(), BackupClaim.getDefaultInstance()))
        .sorted(Comparator.comparingLong(BackupClaim::getTs))
        .forEach(claim -> claims.put(claim.getTerm(), claim));
  }

  /// The history to which new backups belong.
  public static BackupHistoryRecord current(MetaView meta) {
    return MetaMessages.read(
        meta, MetaKeys.BACKUP_HISTORY, BackupHistoryRecord.getDefaultInstance());
  }

  /// Adds to `batch` the new history of a recovered PD, which may have lost claims and breaks.
  ///
  /// @param firstTs the first timestamp after the recovery. If two copies choose the same, their
  ///   claims still separate them.
  public static void putPdRecovery(MetaView meta, long firstTs, MetaBatch batch) {
    var history =
        BackupHistoryRecord.newBuilder().setId(firstTs).setCause("PD was recovered").build();
    batch.put(MetaKeys.BACKUP_HISTORY, history.toByteArray());
    LogBackupTasks.putEnded(meta, history.getCause(), batch);
  }

  /// Answers a store, after beginning a new history if its request calls for one; no header.
  public synchronized ClaimResponse claimStorage(ClaimRequest request) {
    var store = request.getStore();
    if (hasMoved(store)) {
      onMoved(store);
    } else if (request.getDiskWentBack() && store.getDiskCounter() < diskCounter(store)) {
      begin("the data of store %d went back to an earlier copy".formatted(store.getId()), false);
    } else if (outdated(request).isEmpty() && !hasIssued(request.getFoundList())) {
      begin(
          "the backup storage has later writes than this cluster knows of, so the cluster went back to a copy of its disks or a clone of it has written there",
          false);
    }
    boolean isKnownMachine =
        !store.getMachineId().isEmpty()
            && store.getMachineId().equals(recorded(store).getMachineId());
    var response = respond(request, withStore(store));
    hasStoreClaimed |= response.getClaimsCount() > 0;
    hasKnownMachineClaimed |= isKnownMachine && response.getClaimsCount() > 0;
    return response.setDiskCounter(diskCounter(store)).build();
  }

  /// Answers the command of a full backup; no header.
  public synchronized ClaimResponse claimFullBackup(ClaimRequest request) {
    return respond(request, new MetaBatch()).build();
  }

  /// @param batch is applied if a claim is issued
  private ClaimResponse.Builder respond(ClaimRequest request, MetaBatch batch) {
    var response = ClaimResponse.newBuilder().setHistory(current(meta));
    var refusal = outdated(request);
    if (refusal.isPresent()) {
      return response.setRefusal(refusal.get());
    }
    if (!hasIssued(request.getFoundList())) {
      return response.setRefusal("another copy of this cluster has written it");
    }
    if (request.getIssue()) {
      long issuedTs = issue(batch);
      long sinceTs = request.getTaskStartTs() == 0 ? issuedTs : request.getTaskStartTs();
      claims.values().stream().filter(one -> one.getTs() >= sinceTs).forEach(response::addClaims);
    }
    return response;
  }

  /// Why the request's task or history is no longer the cluster's, if so.
  private Optional<String> outdated(ClaimRequest request) {
    var history = current(meta);
    if (request.hasHistoryId() && request.getHistoryId() != history.getId()) {
      return Optional.of("it belongs to another history of this cluster");
    }
    if (request.getTaskStartTs() == 0) {
      return Optional.empty();
    }
    var task = tasks.task().filter(one -> one.getStartTs() == request.getTaskStartTs());
    return task.isEmpty()
        ? Optional.of("the log backup task was stopped")
        : task.filter(LogTaskInfo::getEnded)
            .map(_ -> "the log has ended, because " + history.getCause());
  }

  private boolean hasIssued(List<BackupClaim> found) {
    long forgottenTs = claims.size() < TERMS_MAX ? 0 : claims.sequencedValues().getFirst().getTs();
    return found.stream()
        .allMatch(claim -> {
          var last = claims.get(claim.getTerm());
          return claim.getTs() <= (last == null ? forgottenTs : last.getTs());
        });
  }

  private long issue(MetaBatch batch) {
    var claim = BackupClaim.newBuilder().setTerm(term).setTs(timestamps.getAsLong()).build();
    meta.apply(batch.put(MetaKeys.backupClaim(term), claim.toByteArray()));
    claims.put(term, claim);
    if (claims.size() > TERMS_MAX) {
      meta.apply(
          new MetaBatch().delete(MetaKeys.backupClaim(claims.sequencedKeySet().removeFirst())));
    }
    return claim.getTs();
  }

  private ClaimingStore recorded(ClaimingStore store) {
    return MetaMessages.read(
        meta, MetaKeys.claimingStore(store.getId()), ClaimingStore.getDefaultInstance());
  }

  /// Those of earlier histories do not count, so stores that go back together begin only one.
  private long diskCounter(ClaimingStore store) {
    var known = recorded(store);
    return known.getHistoryId() == current(meta).getId() ? known.getDiskCounter() : 0;
  }

  private MetaBatch withStore(ClaimingStore store) {
    var updated =
        store.toBuilder()
            .setHistoryId(current(meta).getId())
            .setDiskCounter(Math.max(store.getDiskCounter(), diskCounter(store)));
    if (store.getMachineId().isEmpty()) {
      updated.setMachineId(recorded(store).getMachineId());
    }
    return new MetaBatch()
        .put(MetaKeys.claimingStore(store.getId()), updated.build().toByteArray());
  }

  /// Whether the store is elsewhere, and so is all of PD or it is the first to claim in this term.
  /// This finds a clone even if its original has not written since the copy.
  private boolean hasMoved(ClaimingStore store) {
    var known = recorded(store);
    boolean isOtherMachine =
        !known.getMachineId().isEmpty()
            && !store.getMachineId().isEmpty()
            && !known.getMachineId().equals(store.getMachineId());
    if (known.getPdAddressesCount() == 0 || store.getPdAddressesCount() == 0) {
      return false;
    }
    boolean hasPdMoved =
        Collections.disjoint(known.getPdAddressesList(), store.getPdAddressesList());
    return (isOtherMachine && (hasPdMoved || !hasKnownMachineClaimed))
        || (!known.getPlace().equals(store.getPlace()) && (hasPdMoved || !hasStoreClaimed));
  }

  private void onMoved(ClaimingStore store) {
    var history = current(meta);
    if (recorded(store).getHistoryId() == history.getId()) {
      begin(
          "store %d runs in another place than before, and PD has moved or restarted too, so the cluster may be a clone"
              .formatted(store.getId()),
          true);
    } else if (!history.getElsewhere()) {
      var marked = history.toBuilder().setElsewhere(true).build();
      meta.apply(new MetaBatch().put(MetaKeys.BACKUP_HISTORY, marked.toByteArray()));
    }
  }

  private void begin(String cause, boolean isElsewhere) {
    var history =
        BackupHistoryRecord.newBuilder()
            .setId(Math.max(1, random.nextLong() >>> 1))
            .setCause(cause)
            .setElsewhere(isElsewhere)
            .build();
    tasks.end(cause, new MetaBatch().put(MetaKeys.BACKUP_HISTORY, history.toByteArray()));
    log.atWarn()
        .addKeyValue("reason", cause)
        .addKeyValue("history", history.getId())
        .log(
            "the earlier backups are not continued; without a backup schedule, start a new log and take a full backup");
  }
}
