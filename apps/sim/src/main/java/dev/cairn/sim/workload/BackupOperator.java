package dev.cairn.sim.workload;

import com.google.protobuf.ByteString;
import dev.cairn.backup.format.FullManifest;
import dev.cairn.backup.format.JsonFile;
import dev.cairn.backup.format.LogHeader;
import dev.cairn.backup.full.BackupListener;
import dev.cairn.backup.full.BackupSpec;
import dev.cairn.backup.full.ManifestBuilder;
import dev.cairn.backup.full.RangeOutcome;
import dev.cairn.backup.log.LogTask;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.sim.node.SimBackup;
import dev.cairn.sim.node.SimLogTasks;
import dev.cairn.sim.node.SimPdServices;
import dev.cairn.sim.trace.TraceEvent.Kind;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/// Does what the backup commands do in a real cluster. Each method retries until it succeeds.
///
/// Used by one fiber.
final class BackupOperator {
  private static final long CLUSTER_ID = 1;
  private static final long POLL_NANOS = 1_000_000_000L;

  private final Workload.Client client;
  private final SimBackup backup;
  private final SimTxnClient txnClient;
  private boolean locksReported;

  BackupOperator(Workload.Client client) {
    this.client = client;
    this.backup = client.cluster().backup();
    this.txnClient = new SimTxnClient(client);
  }

  void startTask() {
    var flushInterval = Duration.ofMillis(client.random().logUniform(1_000, 10_000));
    while (true) {
      long startTs = timestamp();
      var header = new LogHeader(CLUSTER_ID, RawFormat.V1, SimLogTasks.NAME, startTs, 0);
      JsonFile.write(backup.log().storage(), LogHeader.NAME, header);
      if (callPd(pd -> pd.logTasks().start(startTs, flushInterval))) {
        trace("log backup starts at " + startTs + ", flushes every " + flushInterval);
        return;
      }
    }
  }

  void setPaused(boolean paused) {
    if (callPd(pd -> pd.logTasks().setPaused(paused))) {
      trace(paused ? "log backup is paused" : "log backup is resumed");
    }
  }

  void stopTask() {
    var _ = callPd(pd -> pd.logTasks().stop());
    trace("log backup is stopped");
  }

  /// Why the task has failed; empty if it has not.
  String taskError() {
    return callPd(pd -> pd.logTasks().error());
  }

  void awaitEndOfBreaks() {
    while (!callPd(pd -> pd.breaks().open()).isEmpty()) {
      pause();
    }
  }

  /// The current values of transactional keys.
  Map<String, Optional<String>> read(Collection<String> keys) {
    var values = new TreeMap<String, Optional<String>>();
    while (values.size() < keys.size()) {
      var snapshot = txnClient.transactions().at(timestamp());
      for (var key : keys) {
        SimTxnClient.attempt(() -> snapshot.get(SimTxnClient.bytes(key)))
            .ifPresent(value -> values.put(key, value.map(ByteString::toStringUtf8)));
      }
    }
    return values;
  }

  /// Waits until the checkpoint in PD has passed the present, or the task has failed. An abandoned
  /// lock holds it back until it has expired and someone reads its key.
  void awaitCheckpoint() {
    long now = timestamp();
    while (callPd(pd -> pd.logTasks().task().map(LogTask::checkpoint)).orElse(0L) < now
        && taskError().isEmpty()) {
      setPaused(false);
      tryResolveLocks(timestamp());
      pause();
    }
  }

  /// Asks every store, round after round, for the ranges that are still missing.
  FullManifest takeFullBackup() {
    long backupTs = callPd(pd -> pd.logTasks().beginFullBackup(backup.allocateTs(pd.oracle())));
    var builder = new ManifestBuilder(CLUSTER_ID, backupTs, backupTs);
    var listener = new SegmentCollector(builder);
    while (!builder.gaps().isEmpty()) {
      var spec = BackupSpec.of(builder.gaps(), backupTs);
      for (var node : client.cluster().stores()) {
        node.serveBackup(store -> store.backUp(spec, listener));
      }
      pause();
      if (locksReported) {
        locksReported = false;
        tryResolveLocks(backupTs);
      }
    }
    var manifest = builder.build(timestamp(), List.of());
    JsonFile.write(backup.fullStorage(), FullManifest.NAME, manifest);
    var _ = callPd(pd -> pd.logTasks().endFullBackup());
    trace("full backup at " + backupTs + " has " + manifest.segments().size() + " segments");
    return manifest;
  }

  private final class SegmentCollector implements BackupListener {
    private final ManifestBuilder builder;

    SegmentCollector(ManifestBuilder builder) {
      this.builder = builder;
    }

    @Override
    public void onOutcome(RangeOutcome outcome) {
      switch (outcome) {
        case RangeOutcome.Done(var segment) -> {
          var _ = builder.add(segment, RawFormat.V1);
        }
        case RangeOutcome.Locked _ -> locksReported = true;
        case RangeOutcome.Unavailable _, RangeOutcome.Exported _ -> {}
        case RangeOutcome.Failed(var message, _) -> trace("full backup fails: " + message);
      }
    }

    @Override
    public void onFinished() {}
  }

  private void tryResolveLocks(long ts) {
    var snapshot = txnClient.transactions().at(ts);
    var _ =
        SimTxnClient.attempt(
            () -> snapshot.scan(ByteString.EMPTY, ByteString.EMPTY, Integer.MAX_VALUE));
  }

  private long timestamp() {
    return callPd(pd -> backup.allocateTs(pd.oracle()));
  }

  private <T> T callPd(Function<SimPdServices, T> request) {
    var response = client.session().callPd(request);
    while (response.isEmpty()) {
      response = client.session().callPd(request);
    }
    return response.get();
  }

  private void pause() {
    client.cluster().world().fiber().sleep(POLL_NANOS);
  }

  private void trace(String text) {
    client.cluster().trace().event(client.machine().name(), Kind.ORDER, 0, 0, text);
  }
}
