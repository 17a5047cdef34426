package dev.cairn.backup.history;

import dev.cairn.backup.storage.ExternalStorage;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The latest claims on one log or catalog. Each is a file named `TS-TERM` in hexadecimal, so one
/// listing reads them all and no writer replaces another's.
public record ClaimFiles(ExternalStorage storage, String directory) {
  /// Where a log has them.
  public static final String LOG_DIRECTORY = "log/claims/";

  /// The newest would do, but a listing can miss a file that is written or deleted meanwhile.
  private static final int KEPT = 8;

  private static final Pattern NAME = Pattern.compile("([0-9a-f]{16})-([0-9a-f]{16})");

  /// Each task has its own, since a start that was undone may leave some in the location.
  public static ClaimFiles ofLog(ExternalStorage log, long taskStartTs) {
    return new ClaimFiles(log, LOG_DIRECTORY + "%016x/".formatted(taskStartTs));
  }

  /// Oldest first.
  public List<Claim> list() {
    return storage.list(directory).stream()
        .map(name -> NAME.matcher(name.substring(directory.length())))
        .filter(Matcher::matches)
        .map(name ->
            new Claim(
                HexFormat.fromHexDigitsToLong(name.group(2)),
                HexFormat.fromHexDigitsToLong(name.group(1))))
        .toList();
  }

  /// The file is not empty, so that it also shows whether the storage has room.
  void add(Claim claim) {
    storage.write(name(claim), new byte[1]);
  }

  /// Deletes all but the newest of `listed`.
  public void trim(List<Claim> listed) {
    listed.subList(0, Math.max(0, listed.size() - KEPT)).forEach(old -> storage.delete(name(old)));
  }

  private String name(Claim claim) {
    return directory + "%016x-%016x".formatted(claim.ts(), claim.term());
  }
}
