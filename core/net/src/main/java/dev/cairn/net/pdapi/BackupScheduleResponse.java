package dev.cairn.net.pdapi;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.PropertyNamingStrategies.KebabCaseStrategy;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import dev.cairn.net.pdapi.PdJson.MayBeNull;
import dev.cairn.net.pdapi.PdJson.OmitEmpty;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// `GET /backup-schedule` of a cluster that has a schedule. Times are in ISO 8601.
public record BackupScheduleResponse(
    String state,
    List<String> problems,
    boolean overdue,
    Schedule schedule,
    @MayBeNull @Nullable Backup lastBackup,
    long backups,
    @MayBeNull @Nullable Window recoverable,
    Log log,
    @MayBeNull @Nullable Failure lastFailure,
    @MayBeNull @Nullable Run running,
    @MayBeNull @Nullable String nextRun,
    boolean requested) {
  public static final String ROUTE = "/backup-schedule";

  /// The fields that are there also without a schedule.
  public record Summary(String state, List<String> problems) {
    public static final Summary NONE = new Summary("none", List.of());
  }

  @JsonNaming(KebabCaseStrategy.class)
  public record Schedule(
      String storage,
      String interval,
      String retention,
      String rateLimit,
      String flushInterval,
      @MayBeNull @Nullable String keyFile,
      @JsonProperty("set_by") String setBy) {}

  public record Backup(String path, String time, long ts, long ageSeconds, long bytes) {}

  /// @param rawGaps the times in the window to which raw keys may not be restorable
  public record Window(String from, String to, @OmitEmpty List<Gap> rawGaps) {}

  public record Gap(String from, String to) {}

  public record Log(String state, @MayBeNull @Nullable String storage, boolean owned) {}

  public record Failure(String time, String message) {}

  public record Run(long storeId, String phase, String since) {}

  /// Returns null if the cluster has no schedule.
  public static @Nullable BackupScheduleResponse read(JsonNode json) {
    return PdJson.read(ROUTE, json, Summary.class).equals(Summary.NONE)
        ? null
        : PdJson.read(ROUTE, json, BackupScheduleResponse.class);
  }
}
