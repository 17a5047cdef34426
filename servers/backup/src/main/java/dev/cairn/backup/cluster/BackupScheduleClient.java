package dev.cairn.backup.cluster;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import dev.cairn.backup.schedule.BackupSchedule;
import dev.cairn.backup.schedule.BackupSchedule.Owner;
import dev.cairn.backup.schedule.ScheduleChange;
import dev.cairn.backup.storage.StorageConfig;
import dev.cairn.backup.storage.StorageException;
import dev.cairn.base.env.Clock;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.rpc.placement.PdCall;
import dev.cairn.rpc.placement.PdClient;
import dev.cairn.rpc.placement.PdRefusedException;
import io.grpc.MethodDescriptor;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import kvproto.cairnpb.BackupScheduleInfo;
import kvproto.cairnpb.BackupScheduleResponse;
import kvproto.cairnpb.BackupSchedulesGrpc;
import kvproto.cairnpb.GetBackupScheduleRequest;
import kvproto.cairnpb.RemoveBackupScheduleRequest;
import kvproto.cairnpb.RunBackupScheduleRequest;
import kvproto.cairnpb.SetBackupScheduleRequest;
import kvproto.pdpb.RequestHeader;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads and changes a cluster's backup schedule. It needs no access to the schedule's storage.
/// Calls block and throw [CairnException].
public final class BackupScheduleClient {
  private static final Logger log = LoggerFactory.getLogger(BackupScheduleClient.class);
  private static final Duration FLUSH_TIMEOUT = Duration.ofSeconds(30);

  private final ClusterConnection cluster;
  private final Clock clock;

  /// How the cluster's schedule relates to a wanted one.
  public enum State {
    ABSENT,
    /// It has the same settings and credentials, regardless of its owner.
    EQUAL,
    DIFFERENT
  }

  /// @param owner who has set the cluster's schedule; null if it has none
  public record Comparison(State state, @Nullable Owner owner) {}

  public BackupScheduleClient(ClusterConnection cluster, Clock clock) {
    this.cluster = cluster;
    this.clock = clock;
  }

  /// Takes one call to PD. Any schedule is `DIFFERENT` from null.
  public Comparison compare(@Nullable BackupSchedule wanted) {
    var found = get(wanted == null ? "" : wanted.storage().url());
    if (!found.hasSchedule()) {
      return new Comparison(State.ABSENT, null);
    }
    var stored = found.getSchedule();
    var owner = stored.getSetBy().equals(Owner.TOPOLOGY.label()) ? Owner.TOPOLOGY : Owner.COMMAND;
    boolean isEqual =
        wanted != null
            && found.getStorageUrlMatches()
            && encode(wanted, owner).setStorageUrl(stored.getStorageUrl()).build().equals(stored);
    return new Comparison(isEqual ? State.EQUAL : State.DIFFERENT, owner);
  }

  /// The cluster's schedule without credentials; null if it has none.
  public @Nullable BackupSchedule current() {
    return decode(get(""));
  }

  /// What [#set] would change. Callers check its refusal first.
  public ScheduleChange plan(BackupSchedule wanted, Set<String> givenKeys) {
    var found = get("");
    long formerMillis = found.getFormerRetentionMsOrDefault(wanted.storage().redactedUrl(), 0);
    return new ScheduleChange(wanted, givenKeys, decode(found), Duration.ofMillis(formerMillis));
  }

  /// Creates or replaces the schedule, once the stores have tested its storage. It returns before
  /// the first backup, with warnings about stores that are down.
  public List<String> set(BackupSchedule schedule, Owner owner) {
    var warnings = probe(schedule);
    var request = SetBackupScheduleRequest.newBuilder().setSchedule(encode(schedule, owner));
    var _ =
        call(
            BackupSchedulesGrpc.getSetBackupScheduleMethod(),
            header -> request.setHeader(header).build());
    return warnings;
  }

  /// A shorter retention is how an operator makes room, so a full storage does not prevent it.
  private List<String> probe(BackupSchedule wanted) {
    var current = get(wanted.storage().url());
    try {
      return ClusterStorageProbe.run(cluster, wanted.storage());
    } catch (StorageException e) {
      if (current.getStorageUrlMatches()
          && current.getSchedule().getKeyFile().equals(wanted.storage().keyFile())
          && wanted.retention().toMillis() < current.getSchedule().getRetentionMs()) {
        return List.of("the shorter retention is set, although " + e.getMessage());
      }
      throw e;
    }
  }

  /// What a removal does with the log backup that the schedule has started.
  public enum LogEnd {
    KEEP,
    /// The removal fails unless the log can be flushed.
    FLUSH_AND_STOP,
    /// It is stopped even if the flush fails.
    FORCE_STOP
  }

  /// Removes the schedule, and returns whether there was one to remove. Its backups stay.
  ///
  /// @param onlyOf if not null, a schedule of another owner stays
  /// @param onWarning is told if the stopped log lacks writes
  public boolean remove(@Nullable Owner onlyOf, LogEnd end, Consumer<String> onWarning) {
    boolean keepLog = end == LogEnd.KEEP;
    var found = get("");
    var setBy = onlyOf == null ? "" : onlyOf.label();
    if (onlyOf != null && !found.getSchedule().getSetBy().equals(setBy)) {
      return false;
    }
    if (found.getOwnsLog() && !keepLog) {
      new FinalLogFlush(cluster, clock)
          .require(
              new LogTaskAdmin(cluster.pd()).task(),
              end == LogEnd.FORCE_STOP,
              "cairn backup schedule remove --force")
          .forEach(onWarning);
    }
    var request = RemoveBackupScheduleRequest.newBuilder().setSetBy(setBy).setKeepLog(keepLog);
    var left =
        call(
            BackupSchedulesGrpc.getRemoveBackupScheduleMethod(),
            header -> request.setHeader(header).build());
    return found.hasSchedule() && !left.hasSchedule();
  }

  /// Makes a full backup due at once, and returns before it begins.
  public void runNow() {
    var _ =
        call(
            BackupSchedulesGrpc.getRunBackupScheduleMethod(),
            header -> RunBackupScheduleRequest.newBuilder().setHeader(header).build());
  }

  /// Brings the log's checkpoint up to date. A log that cannot flush keeps the one that it has.
  static void flushIfPossible(ClusterConnection cluster, Clock clock) {
    ClusterLogFlush.attempt(cluster, clock, FLUSH_TIMEOUT)
        .ifPresent(problem ->
            log.atWarn()
                .addKeyValue("reason", problem)
                .log("cannot flush the log backup; it lacks the changes after its checkpoint"));
  }

  private BackupScheduleResponse get(String storageUrl) {
    var digest = Hashing.sha256().hashString(storageUrl, StandardCharsets.UTF_8).asBytes();
    var request =
        GetBackupScheduleRequest.newBuilder().setStorageUrlDigest(ByteString.copyFrom(digest));
    return call(
        BackupSchedulesGrpc.getGetBackupScheduleMethod(),
        header -> request.setHeader(header).build());
  }

  private <Q> BackupScheduleResponse call(
      MethodDescriptor<Q, BackupScheduleResponse> method, Function<RequestHeader, Q> request) {
    try {
      return PdClient.await(
          cluster.pd().call(new PdCall<>(method, request, BackupScheduleResponse::getHeader)));
    } catch (PdRefusedException e) {
      throw new CairnException(ErrorCode.REQUEST_FAILED, e.reason(), e);
    }
  }

  private static @Nullable BackupSchedule decode(BackupScheduleResponse found) {
    if (!found.hasSchedule()) {
      return null;
    }
    var stored = found.getSchedule();
    return new BackupSchedule(
        new StorageConfig(stored.getStorageUrl(), stored.getKeyFile()),
        Duration.ofMillis(stored.getIntervalMs()),
        Duration.ofMillis(stored.getRetentionMs()),
        stored.getRateLimit(),
        Duration.ofMillis(stored.getFlushIntervalMs()));
  }

  private static BackupScheduleInfo.Builder encode(BackupSchedule schedule, Owner owner) {
    return BackupScheduleInfo.newBuilder()
        .setStorageUrl(schedule.storage().url())
        .setKeyFile(schedule.storage().keyFile())
        .setIntervalMs(schedule.interval().toMillis())
        .setRetentionMs(schedule.retention().toMillis())
        .setRateLimit(schedule.rateLimit())
        .setFlushIntervalMs(schedule.flushInterval().toMillis())
        .setSetBy(owner.label());
  }
}
