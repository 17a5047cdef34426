package dev.cairn.backup.history;

import dev.cairn.backup.format.JsonFile;
import dev.cairn.backup.storage.ExternalStorage;
import dev.cairn.backup.storage.StorageException;
import dev.cairn.backup.storage.StrictStorage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import kvproto.cairnpb.ClaimRequest;
import kvproto.cairnpb.ClaimResponse;

/// Says which history a full backup or a log belongs to. Release 0.4 and earlier write none.
///
/// @param claims of a full backup, those from its start and its end; of a log, the last one of each
///   term of PD
public record HistoryFile(long history, List<Claim> claims) {
  /// Its name in a full backup.
  public static final String OF_FULL = "history.meta";

  /// Its name in a log.
  public static final String OF_LOG = "log/history.meta";

  static HistoryFile of(ClaimResponse response) {
    return new HistoryFile(
        response.getHistory().getId(), response.getClaimsList().stream().map(Claim::of).toList());
  }

  /// A damaged file counts as absent, since it holds no data that a restore needs.
  static Optional<HistoryFile> read(ExternalStorage storage, String name) {
    return read(storage, name, _ -> {});
  }

  private static Optional<HistoryFile> read(
      ExternalStorage storage, String name, Consumer<String> onDamage) {
    try {
      return Optional.ofNullable(
          JsonFile.read(new StrictStorage(storage), name, HistoryFile.class));
    } catch (StorageException _) {
      onDamage.accept(name);
      return Optional.empty();
    }
  }

  /// Whether a full backup is of a release that always writes definitions.
  public static boolean impliesDefinitions(ExternalStorage full) {
    return read(full, OF_FULL).isPresent();
  }

  /// The id of a full backup's history, as a schedule's catalog has it.
  public static long idOfFull(ExternalStorage full, long clusterId) {
    return read(full, OF_FULL).map(HistoryFile::history).filter(id -> id != 0).orElse(clusterId);
  }

  /// Whether the file `name` exists and is damaged.
  public static boolean isDamaged(ExternalStorage storage, String name) {
    var damaged = new ArrayList<String>();
    var _ = read(storage, name, damaged::add);
    return !damaged.isEmpty();
  }

  /// Records the history of a full backup; call it before its first data file and before its
  /// manifest. Throws [StorageException] if the backup was begun in another history.
  ///
  /// @param pd makes the call `ClaimFullBackup`
  /// @param hasData whether the backup keeps data from before this call
  public static void claimFullBackup(
      ExternalStorage full, Function<ClaimRequest, ClaimResponse> pd, boolean hasData) {
    var claims = new ArrayList<Claim>();
    var request = ClaimRequest.newBuilder().setIssue(true);
    read(full, OF_FULL)
        .filter(_ -> hasData)
        .ifPresent(earlier -> {
          request.setHistoryId(earlier.history);
          claims.addAll(earlier.claims);
        });
    claims.forEach(claim -> request.addFound(claim.encode()));
    var response = pd.apply(request.build());
    if (!response.getRefusal().isEmpty()) {
      throw new StorageException(
          "cannot continue the backup in %s, because %s; use another location"
              .formatted(full.location(), response.getRefusal()));
    }
    claims.addAll(of(response).claims);
    JsonFile.write(full, OF_FULL, new HistoryFile(response.getHistory().getId(), claims));
  }

  /// Throws [StorageException] if the full backup and the log are of different histories. Returns a
  /// warning if damage leaves that unknown.
  public static Optional<String> requireSame(ExternalStorage full, ExternalStorage log) {
    var damaged = new ArrayList<String>();
    var ofFull = read(full, OF_FULL, damaged::add);
    var ofLog = read(log, OF_LOG, damaged::add);
    if (ofFull.isPresent() && ofLog.isPresent() && !ofLog.get().continues(ofFull.get())) {
      throw new StorageException(
          "the full backup in %s and the log in %s are of different histories of the cluster, which was cloned, went back to a copy of its disks or had its PD recovered; use another full backup, or restore this one alone with `cairn restore full`"
              .formatted(full.location(), log.location()));
    }
    return damaged.stream()
        .findFirst()
        .map(name ->
            "the full backup and the log may be of different copies of the cluster, because %s is damaged"
                .formatted(name));
  }

  /// A log cannot know the claims after its last flush, but does not restore those times either.
  private boolean continues(HistoryFile full) {
    long lastTs = claims.stream().mapToLong(Claim::ts).max().orElse(0);
    return history == full.history
        && full.claims.stream()
            .filter(claim -> claim.ts() <= lastTs)
            .allMatch(claim -> claims.stream().anyMatch(own -> own.covers(claim)));
  }
}
