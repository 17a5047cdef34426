package dev.cairn.cli.ctl;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.PropertyNamingStrategies.LowerCamelCaseStrategy;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import dev.cairn.base.config.DurationText;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.net.pdapi.PdJson;
import dev.cairn.net.pdapi.PdJson.MayBeNull;
import dev.cairn.net.pdapi.PdJson.OmitEmpty;
import dev.cairn.pd.tolerance.Failure;
import dev.cairn.pd.tolerance.FaultTolerance;
import dev.cairn.tools.io.TextTable;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;

/// `cairn status`.
@Command(
    name = "status",
    description = {
      "Shows the cluster's health, as the dashboard judges it. Exits with 1 unless it is healthy. A standby is 'fenced' at best.",
      "",
      "It also shows the age of the last scheduled backup, and whether the cluster would survive the loss of any one store, PD member, host or zone. A loss that it would not survive does not change the exit code.",
      ""
    })
public final class StatusCommand extends CtlSubcommand {
  private static final String WRITE_FENCE = "write fence";
  private static final String ROUTE = "/dashboard/api/overview";

  /// The part of the dashboard's overview that is shown.
  @JsonNaming(LowerCamelCaseStrategy.class)
  private record Overview(
      String verdict,
      List<Reason> reasons,
      Nodes stores,
      Nodes pds,
      Regions regions,
      @OmitEmpty List<Fence> writeFences,
      FaultTolerance faultTolerance,
      Schedule backupSchedule) {}

  private record Reason(String severity, String text) {}

  private record Nodes(long total, long healthy) {}

  private record Regions(long total) {}

  private record Fence(@MayBeNull @Nullable Integer keyspace, String reason) {}

  private record Schedule(
      String state, @JsonProperty("lastBackup") @MayBeNull @Nullable Backup lastBackup) {}

  private record Backup(@JsonProperty("ageMillis") long ageMillis) {}

  @Override
  public Integer call() {
    var response = http().get(ROUTE);
    var overview = PdJson.read(ROUTE, response, Overview.class);
    var table =
        new TextTable("cluster", overview.verdict)
            .row("PD members", healthy(overview.pds))
            .row("stores", healthy(overview.stores))
            .row("Regions", overview.regions.total)
            .row("last backup", lastBackup(overview.backupSchedule));
    if (overview.reasons.stream().noneMatch(reason -> reason.severity.equals(WRITE_FENCE))) {
      // The verdict of the previous release ignores fences.
      overview.writeFences.forEach(fence -> table.row(WRITE_FENCE, describe(fence)));
    }
    overview.reasons.forEach(reason -> table.row(reason.severity, reason.text));
    show(response, table);
    if (!flags().json()) {
      say("");
      faultTolerance(overview.faultTolerance).forEach(this::say);
    }
    return overview.verdict.equals("healthy") && overview.writeFences.isEmpty()
        ? Exit.OK
        : Exit.FAILED;
  }

  private static String lastBackup(Schedule schedule) {
    if (schedule.state.equals("none")) {
      return "none scheduled; see 'cairn backup schedule'";
    }
    if (schedule.lastBackup == null) {
      return "none verified";
    }
    var age = Duration.ofMillis(schedule.lastBackup.ageMillis);
    return DurationText.of(age.truncatedTo(ChronoUnit.SECONDS)) + " old, verified";
  }

  private static List<String> faultTolerance(FaultTolerance tolerance) {
    var table = new TextTable("LOSS OF", "SURVIVED", "WHY");
    for (var failure : Failure.values()) {
      var answer = tolerance.answer(failure);
      table.row("one " + failure.noun(), answer.survives().label(), answer.reason());
      if (!answer.remedy().isEmpty()) {
        table.row("", "", answer.remedy());
      }
    }
    return table.dropLastColumnIfEmpty().lines();
  }

  private static String describe(Fence fence) {
    var scope = fence.keyspace == null ? "the cluster" : "keyspace " + fence.keyspace;
    return scope + " refuses writes (" + fence.reason + ")";
  }

  private static String healthy(Nodes nodes) {
    return nodes.healthy + " of " + nodes.total + " healthy";
  }
}
