package dev.cairn.pd.metadata.recovery;

import static com.google.common.base.Preconditions.checkArgument;

import dev.cairn.base.env.Clock;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.net.recovery.RecoveryApi.Poll;
import dev.cairn.net.recovery.RecoveryApi.PollReply;
import dev.cairn.net.recovery.RecoveryRequest;
import dev.cairn.net.recovery.RecoveryStatus;
import dev.cairn.net.recovery.RecoveryStatus.Phase;
import dev.cairn.net.recovery.StoreSurvey;
import dev.cairn.pd.metadata.kv.MetaBatch;
import dev.cairn.pd.metadata.kv.MetaKeys;
import dev.cairn.pd.metadata.kv.MetaNumberCodec;
import dev.cairn.pd.metadata.kv.MetaStore;
import dev.cairn.pd.metadata.kv.RecoveryHooks;
import dev.cairn.pd.service.keyspace.KeyspaceManager;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Drives a recovery during one leader's term.
///
/// | phase | event | next |
/// |---|---|---|
/// | empty | [#start] | collecting |
/// | serving | [#start] from an old member | collecting |
/// | collecting | a request finds no obstacle left | serving |
/// | collecting | [#cancel] | the previous one |
///
/// While collecting, the leader runs none of its other services, so it hands out no id or timestamp
/// that a store could already hold.
///
/// Thread-safe; calls may block on PD's Raft log. A refused request throws
/// [IllegalArgumentException] or [CairnException] and changes nothing.
public final class ClusterRecovery {
  static final String NO_STORE =
      "no store has reported: start the stores with --pd set to this PD, or name their directories"
          + " with --store-dirs";

  private static final Logger log = LoggerFactory.getLogger(ClusterRecovery.class);

  /// Running stores poll every second, so all of them are heard of within this time.
  private static final Duration CONTACT_TIME = Duration.ofSeconds(3);

  private final MetaStore meta;
  private final Clock clock;
  private final int maxReplicas;
  private final Services services;
  private final RecoveryHooks hooks;
  private final RecoveryRecords records;
  private final SurveyCollector collector = new SurveyCollector();
  private long startedNanos;

  /// Null if something has changed since it was worked out.
  private @Nullable Assessment assessment;

  /// The leader's other services.
  public interface Services {
    /// Stops them. None of their changes is submitted after this returns.
    void stop();

    /// Starts those that fit the metadata, in place of any that run.
    void restart();

    /// The hold of the running services, or null if they do not run.
    @Nullable RecoveryHold hold();

    /// Whether this member is certainly still the leader.
    boolean hasLease();
  }

  /// `cluster` is 0 while it is unknown or ambiguous.
  private record Assessment(long cluster, MetadataFile file, Evidence evidence) {}

  /// `maxReplicas` is PD's startup setting.
  public ClusterRecovery(
      MetaStore meta, Clock clock, int maxReplicas, Services services, RecoveryHooks hooks) {
    this.meta = meta;
    this.hooks = hooks;
    this.clock = clock;
    this.maxReplicas = maxReplicas;
    this.services = services;
    this.records = new RecoveryRecords(meta);
    this.startedNanos = clock.monotonicNanos();
  }

  /// Whether the leader must serve nothing but the recovery. Does not block.
  public boolean isCollecting() {
    return records.isCollecting();
  }

  /// Starts a recovery, or amends the one in progress. `file` is empty if there is none.
  public synchronized RecoveryStatus start(RecoveryRequest request, byte[] file) {
    var earlier = records.request();
    var amended = earlier == null ? request : earlier.amendedBy(request);
    request.keyspaceNames().values().forEach(KeyspaceManager::checkName);
    checkPhase(request);
    if (amended.fromOldMember()) {
      checkArgument(file.length == 0, "--from-file needs an empty PD, not an old member");
      checkCluster(amended, "PD", clusterId());
    } else {
      var saved = file.length > 0 ? MetadataFile.decode(file, "the file") : records.file();
      checkCluster(amended, "the metadata file", saved.cluster());
    }
    assessment = null;
    if (earlier == null) {
      stopAndCollect(request, file);
    } else {
      records.save(amended, file);
    }
    return status();
  }

  private void stopAndCollect(RecoveryRequest request, byte[] file) {
    services.stop();
    try {
      // A new store may have been bootstrapping this PD.
      records.awaitEarlierChanges();
      checkPhase(request);
      records.save(request, file);
      collector.clear();
      startedNanos = clock.monotonicNanos();
    } finally {
      services.restart();
    }
  }

  private void checkPhase(RecoveryRequest request) {
    if (request.fromOldMember() && !isBootstrapped()) {
      throw new IllegalArgumentException(
          "this PD has no cluster's metadata; leave out --from-old-member");
    }
    if (!request.fromOldMember() && isBootstrapped()) {
      throw new IllegalArgumentException(
          "this PD already serves cluster "
              + clusterId()
              + (RecoveryHold.isHeld(meta)
                  ? ", and has been recovered; see --status. After --force-new-cluster, add --from-old-member"
                  : ". If it was continued from a surviving member, add --from-old-member. If a"
                      + " new, empty store bootstrapped it, stop both and empty their"
                      + " directories"));
    }
  }

  private static void checkCluster(RecoveryRequest request, String source, long cluster) {
    if (request.cluster() != 0 && cluster != 0 && request.cluster() != cluster) {
      throw new IllegalArgumentException(
          "%s belongs to cluster %d, but --cluster-id is %d"
              .formatted(source, cluster, request.cluster()));
    }
  }

  /// Answers a store that PD does not serve, and takes its survey.
  public synchronized PollReply poll(Poll poll) {
    checkArgument(poll.cluster() > 0 && poll.store() > 0, "cluster and store must be positive");
    if (isCollecting()) {
      if (collector.addContact(poll.cluster(), poll.store())) {
        assessment = null;
      }
      var survey = poll.survey();
      if (survey != null) {
        add(survey);
      }
      var _ = finishIfPossible();
    }
    boolean needsSurvey = isCollecting() && !collector.hasReport(poll.cluster(), poll.store());
    return new PollReply(phase(), clusterId(), needsSurvey);
  }

  /// Takes the survey of a stopped store. It is not needed if the recovery has just finished.
  public synchronized RecoveryStatus addSurvey(StoreSurvey survey) {
    if (isCollecting()) {
      add(survey);
    }
    return status();
  }

  private void add(StoreSurvey survey) {
    collector.add(survey);
    assessment = null;
  }

  /// Finishes the recovery if nothing prevents it, and returns where it stands.
  public synchronized RecoveryStatus status() {
    var obstacles = finishIfPossible();
    var findings = new ArrayList<String>();
    if (isCollecting()) {
      for (long cluster : collector.clusters()) {
        collector.reports(cluster).forEach(report -> findings.add(report.describe()));
      }
    } else {
      findings.addAll(records.findings());
    }
    return new RecoveryStatus(phase(), clusterId(), findings, obstacles, RecoveryHold.isHeld(meta));
  }

  /// Returns the obstacles.
  private List<String> finishIfPossible() {
    var request = records.request();
    if (request == null) {
      return List.of();
    }
    var known = assessment == null ? assess(request) : assessment;
    assessment = known;
    var obstacles = obstacles(known);
    if (obstacles.isEmpty()) {
      var rebuild = new MetadataRebuild(meta, clock, known.evidence(), known.file(), hooks);
      var findings =
          rebuild.run(known.cluster(), collector.describeOthers(known.cluster()), maxReplicas);
      findings.forEach(line -> log.atInfo().addKeyValue("finding", line).log("PD recovered"));
      endCollecting();
    }
    return obstacles;
  }

  private Assessment assess(RecoveryRequest request) {
    var file = records.file();
    var base = request.fromOldMember() ? meta : file;
    long cluster = MetaNumberCodec.read(base, MetaKeys.CLUSTER_ID, request.cluster());
    if (cluster == 0 && collector.clusters().size() == 1) {
      cluster = collector.clusters().iterator().next();
    }
    return new Assessment(cluster, file, new Evidence(request, base, collector.reports(cluster)));
  }

  private List<String> obstacles(Assessment known) {
    var contacts = collector.contacts(known.cluster());
    if (contacts.isEmpty() && !collector.clusters().isEmpty()) {
      return List.of(
          known.cluster() == 0
              ? "stores of the clusters %s have reported: choose one with --cluster-id"
                  .formatted(collector.clusters())
              : "the stores that reported belong to the clusters %s, not to %d: correct --cluster-id or --from-file, or start over with --cancel"
                  .formatted(collector.clusters(), known.cluster()));
    }
    var obstacles = known.evidence().obstacles(contacts, clock.wallMillis());
    boolean isEarly = clock.monotonicNanos() - startedNanos < CONTACT_TIME.toNanos();
    return obstacles.isEmpty() && isEarly ? List.of("more stores may report shortly") : obstacles;
  }

  /// Abandons the recovery in progress, if there is one.
  public synchronized RecoveryStatus cancel() {
    if (isCollecting()) {
      meta.apply(records.endCollecting(new MetaBatch()));
      log.atInfo().log("PD recovery cancelled");
      endCollecting();
    }
    return status();
  }

  private void endCollecting() {
    collector.clear();
    assessment = null;
    services.restart();
  }

  /// Lets GC and replica scheduling run again.
  public synchronized RecoveryStatus resume() {
    checkServing();
    var hold = services.hold();
    if (hold == null) {
      throw notLeading();
    }
    hold.release();
    return status();
  }

  /// The content of a [MetadataFile] with every change that PD has acknowledged.
  public byte[] save() {
    checkServing();
    var file = MetadataFile.capture(meta, clock.wallMillis(), hooks);
    if (!services.hasLease()) {
      throw notLeading();
    }
    return file.encode();
  }

  private void checkServing() {
    if (phase() != Phase.SERVING) {
      throw new IllegalArgumentException(
          isCollecting() ? "PD is being recovered; see --status" : "PD serves no cluster yet");
    }
  }

  private static CairnException notLeading() {
    return new CairnException(ErrorCode.PD_NOT_LEADING, "not leader: try again");
  }

  private Phase phase() {
    if (isCollecting()) {
      return Phase.COLLECTING;
    }
    return isBootstrapped() ? Phase.SERVING : Phase.EMPTY;
  }

  private boolean isBootstrapped() {
    return meta.get(MetaKeys.BOOTSTRAPPED) != null;
  }

  private long clusterId() {
    return MetaNumberCodec.read(meta, MetaKeys.CLUSTER_ID, 0);
  }
}
