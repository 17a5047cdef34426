package dev.cairn.server.recovery;

import dev.cairn.base.error.CairnException;
import dev.cairn.net.recovery.RecoveryApi;
import dev.cairn.net.recovery.RecoveryApi.Poll;
import dev.cairn.net.recovery.RecoveryApi.PollReply;
import dev.cairn.net.recovery.RecoveryClient;
import dev.cairn.net.recovery.RecoveryStatus.Phase;
import dev.cairn.net.recovery.StoreSurvey;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Asks a PD that does not serve this store whether it is being recovered, and sends it the store's
/// survey if it needs one. Not thread-safe.
public final class SurveyReporter {
  private static final Logger log = LoggerFactory.getLogger(SurveyReporter.class);

  private final RecoveryClient pd;
  private final long cluster;
  private final long store;
  private final Supplier<StoreSurvey> surveys;
  private Phase loggedPhase = Phase.SERVING;

  /// Reports for `store` of `cluster`.
  public SurveyReporter(
      RecoveryClient pd, long cluster, long store, Supplier<StoreSurvey> surveys) {
    this.pd = pd;
    this.cluster = cluster;
    this.store = store;
    this.surveys = surveys;
  }

  /// What a poll found out about PD.
  public enum Outcome {
    /// It is empty or being recovered.
    AWAITS_RECOVERY,
    /// It serves the store's cluster.
    SERVES_THIS_CLUSTER,
    /// It serves another cluster or did not answer.
    UNUSABLE
  }

  /// Polls once. Throws what the survey throws.
  public Outcome poll() {
    var reply = send(null);
    if (reply == null) {
      return Outcome.UNUSABLE;
    }
    logPhase(reply.phase());
    if (reply.needsSurvey()) {
      log.atInfo().addKeyValue("store", store).log("surveying this store's data for PD");
      var _ = send(surveys.get());
    }
    if (reply.phase() != Phase.SERVING) {
      return Outcome.AWAITS_RECOVERY;
    }
    return reply.cluster() == cluster ? Outcome.SERVES_THIS_CLUSTER : Outcome.UNUSABLE;
  }

  private @Nullable PollReply send(@Nullable StoreSurvey survey) {
    try {
      return pd.send("POST", RecoveryApi.POLL, new Poll(cluster, store, survey), PollReply.class);
    } catch (CairnException e) {
      var line = survey == null ? log.atDebug() : log.atWarn();
      line.addKeyValue("reason", e.getMessage()).log("PD did not accept a recovery poll; retrying");
      return null;
    }
  }

  private void logPhase(Phase phase) {
    if (phase == loggedPhase) {
      return;
    }
    loggedPhase = phase;
    var line = log.atWarn().addKeyValue("cluster", cluster).addKeyValue("store", store);
    switch (phase) {
      case EMPTY ->
          line.log(
              "PD is empty, but this store belongs to a cluster; waiting. If PD's data was lost,"
                  + " run `cairn pd-recover`; otherwise correct --pd");
      case COLLECTING ->
          line.log("PD is being recovered; waiting. See `cairn pd-recover --status`");
      case SERVING -> {}
    }
  }
}
