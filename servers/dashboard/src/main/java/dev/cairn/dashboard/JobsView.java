package dev.cairn.dashboard;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.cairn.rpc.placement.JobLog;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import kvproto.cairnpb.JobRecord;
import kvproto.mvccpb.KeyValue;

/// The recent backups and restores, and the jobs that run continuously.
record JobsView(LeaderState leader, BackupView backup, FeedsView feeds) implements DashboardView {
  /// A command that is killed cannot record its end.
  private static final long SILENCE_MILLIS_MAX = 60_000;

  record Jobs(List<Continuous> continuous, List<Run> runs) {}

  /// @param page the dashboard page with the details
  record Continuous(String kind, String subject, String state, long lagMillis, String page) {}

  record Run(
      String kind,
      String subject,
      String state,
      long startTime,
      long elapsedMillis,
      String phase,
      int percent,
      String failure) {}

  @Override
  public Jobs answer(ViewRequest request) {
    var continuous = new ArrayList<Continuous>();
    for (var task : backup.answer(request).logTasks()) {
      var state = task.state().equals("running") ? state(task.lagging()) : task.state();
      continuous.add(
          new Continuous("log backup", task.storage(), state, task.lagMillis(), "backup"));
    }
    var followers = feeds.answer(request);
    for (var standby : followers.standbys()) {
      continuous.add(
          new Continuous(
              "standby", standby.id(), state(standby.lagging()), standby.lagMillis(), "feeds"));
    }
    for (var store : followers.stores()) {
      continuous.add(
          new Continuous(
              "change feeds",
              Wording.count(store.streams(), "stream")
                  + " on store "
                  + leader.driver().storeTitle(Long.parseUnsignedLong(store.id())),
              state(store.lagging()),
              store.lagMillis(),
              "feeds"));
    }
    var commands = leader.etcdKeys().apply(JobLog.DIRECTORY).stream().flatMap(JobsView::parse);
    return new Jobs(
        continuous,
        Stream.concat(commands, leader.scheduledRuns().get().stream())
            .sorted(Comparator.comparingLong(JobRecord::getStartUnixMs))
            .map(job -> run(job, request))
            .toList()
            .reversed());
  }

  private static String state(boolean lagging) {
    return lagging ? "lagging" : "running";
  }

  private static Stream<JobRecord> parse(KeyValue stored) {
    try {
      return Stream.of(JobRecord.parseFrom(stored.getValue()));
    } catch (InvalidProtocolBufferException _) {
      return Stream.empty();
    }
  }

  private Run run(JobRecord job, ViewRequest request) {
    boolean isSilent =
        job.getState() == JobRecord.State.RUNNING
            && leader.clock().wallMillis() - job.getStartUnixMs() - job.getElapsedMs()
                > SILENCE_MILLIS_MAX;
    return new Run(
        job.getKind(),
        job.getSubject(),
        isSilent ? "not reporting" : job.getState().name().toLowerCase(Locale.ROOT),
        job.getStartUnixMs(),
        job.getElapsedMs(),
        job.getPhase(),
        job.getPercent(),
        request.reported(job.getFailure()));
  }
}
