package dev.cairn.pd.feature.backup;

import static dev.cairn.pd.feature.backup.StorageUrls.location;

import java.time.Duration;
import java.util.regex.Pattern;
import kvproto.cairnpb.LogTaskInfo;
import kvproto.cairnpb.StartLogTaskRequest;

/// Validates, compares and redacts the settings of a task.
final class TaskDefinitions {
  private static final Duration FLUSH_INTERVAL_DEFAULT = Duration.ofSeconds(30);
  private static final Duration FLUSH_INTERVAL_MIN = Duration.ofSeconds(1);
  private static final Duration FLUSH_INTERVAL_MAX = Duration.ofHours(1);
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._-]{1,64}");
  private static final int LOCATION_LENGTH_MAX = 8192;

  private TaskDefinitions() {}

  /// The task that `request` describes. `now` is a fresh timestamp.
  static LogTaskInfo validate(StartLogTaskRequest request, long now) {
    check(
        NAME.matcher(request.getName()).matches(),
        "a task name must have 1 to 64 letters, digits, dots, underscores or hyphens");
    check(!request.getStorageUrl().isEmpty(), "a task needs a storage URL");
    check(
        request.getStorageUrl().length() <= LOCATION_LENGTH_MAX
            && request.getKeyFile().length() <= LOCATION_LENGTH_MAX,
        "the storage URL or key file path is longer than " + LOCATION_LENGTH_MAX + " characters");
    long interval = flushIntervalMillis(request);
    check(
        interval >= FLUSH_INTERVAL_MIN.toMillis() && interval <= FLUSH_INTERVAL_MAX.toMillis(),
        "the flush interval must be between 1s and 1h");
    long startTs = request.getStartTs() == 0 ? now : request.getStartTs();
    check(Long.compareUnsigned(startTs, now) <= 0, "the start ts is in the future");
    return LogTaskInfo.newBuilder()
        .setName(request.getName())
        .setStorageUrl(request.getStorageUrl())
        .setKeyFile(request.getKeyFile())
        .setStartTs(startTs)
        .setCheckpoint(startTs)
        .setFlushIntervalMs(interval)
        .build();
  }

  /// Whether `request` may be the one that started `task`.
  static boolean isRepeat(StartLogTaskRequest request, LogTaskInfo task) {
    return request.getName().equals(task.getName())
        && request.getStorageUrl().equals(task.getStorageUrl())
        && request.getKeyFile().equals(task.getKeyFile())
        && flushIntervalMillis(request) == task.getFlushIntervalMs()
        && (request.getStartTs() == 0 || request.getStartTs() == task.getStartTs());
  }

  /// Whether `request` describes `task`, except for its flush interval and the query and user
  /// information of its URL.
  static boolean hasSameLocation(StartLogTaskRequest request, LogTaskInfo task) {
    return request.getStartTs() == task.getStartTs()
        && location(request.getStorageUrl()).equals(location(task.getStorageUrl()))
        && request.getName().equals(task.getName())
        && request.getKeyFile().equals(task.getKeyFile());
  }

  /// Removes the query and user information from the URL of a remote storage.
  static LogTaskInfo redact(LogTaskInfo task) {
    return task.toBuilder().setStorageUrl(location(task.getStorageUrl())).build();
  }

  /// Removes all that may be secret from the URL, and keeps the parameters that find the storage.
  static LogTaskInfo withoutCredentials(LogTaskInfo task) {
    return task.toBuilder()
        .setStorageUrl(StorageUrls.withoutCredentials(task.getStorageUrl()))
        .build();
  }

  private static long flushIntervalMillis(StartLogTaskRequest request) {
    long millis = request.getFlushIntervalMs();
    return millis == 0 ? FLUSH_INTERVAL_DEFAULT.toMillis() : millis;
  }

  private static void check(boolean condition, String problem) {
    if (!condition) {
      throw new IllegalArgumentException(problem);
    }
  }
}
