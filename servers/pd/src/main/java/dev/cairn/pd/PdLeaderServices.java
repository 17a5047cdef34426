package dev.cairn.pd;

import dev.cairn.base.env.Env;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.net.revocation.Revocations;
import dev.cairn.pd.api.admission.ShedQueries;
import dev.cairn.pd.api.grpc.ClientPort;
import dev.cairn.pd.api.grpc.MemberInfoFetcher;
import dev.cairn.pd.api.grpc.PdService;
import dev.cairn.pd.api.grpc.StoreHealthProber;
import dev.cairn.pd.api.http.RecoveryRoutes;
import dev.cairn.pd.config.PdConfig;
import dev.cairn.pd.extension.CurrentTerm;
import dev.cairn.pd.extension.PdExtension;
import dev.cairn.pd.metadata.kv.MetaBatch;
import dev.cairn.pd.metadata.kv.MetaKeys;
import dev.cairn.pd.metadata.kv.MetaNumberCodec;
import dev.cairn.pd.metadata.member.Member;
import dev.cairn.pd.metadata.member.Membership;
import dev.cairn.pd.metadata.membership.MembershipService;
import dev.cairn.pd.metadata.raft.LeaderTerm;
import dev.cairn.pd.metadata.raft.LeadershipListener;
import dev.cairn.pd.metadata.recovery.ClusterRecovery;
import dev.cairn.pd.metadata.recovery.RecoveryHold;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Starts and stops the services that run only on the PD leader. [TermLoader] builds them from the
/// metadata at the start of each term; they are discarded when the term ends. A [ClusterRecovery]
/// stops and rebuilds them within a term.
///
/// Thread-safe: one lock orders the starts and stops.
final class PdLeaderServices implements LeadershipListener {
  private static final Logger log = LoggerFactory.getLogger(PdLeaderServices.class);
  private static final long ID_MASK = Long.MAX_VALUE;

  private final Dependencies dependencies;
  private final CompletableFuture<Void> firstLeadership = new CompletableFuture<>();
  private @Nullable TermServices currentTerm;
  private RunningTerm running;

  /// Non-null while the services run.
  private @Nullable RecoveryHold hold;

  /// The objects that outlive a term.
  ///
  /// @param self this member, with its current URLs
  /// @param memberInfoFetcher fetches the other members' names, client URLs and format levels
  /// @param onFatal receives failures that must stop PD
  record Dependencies(
      Env env,
      PdConfig config,
      Membership membership,
      Member self,
      ClientPort port,
      MemberInfoFetcher memberInfoFetcher,
      StoreHealthProber probes,
      List<PdExtension> extensions,
      DataDirectory directory,
      Revocations revocations,
      PdService.Threads threads,
      CurrentTerm currentTerm,
      ShedQueries shed,
      Consumer<Throwable> onFatal) {}

  PdLeaderServices(Dependencies dependencies) {
    this.dependencies = dependencies;
    this.running = new RunningTerm(dependencies);
  }

  @Override
  public synchronized void onBecomeLeader(LeaderTerm leaderTerm) {
    var term = new TermServices(leaderTerm);
    currentTerm = term;
    term.restart();
  }

  /// The services of one term. Once the term has ended, it starts and stops nothing.
  private final class TermServices implements ClusterRecovery.Services {
    private final LeaderTerm leaderTerm;
    private final ClusterRecovery recovery;

    TermServices(LeaderTerm leaderTerm) {
      this.leaderTerm = leaderTerm;
      int maxReplicas = dependencies.config().replication().maxReplicas();
      this.recovery =
          new ClusterRecovery(
              leaderTerm, dependencies.env().clock(), maxReplicas, this, PdExtensions.RECOVERY);
    }

    @Override
    public void stop() {
      synchronized (PdLeaderServices.this) {
        if (equals(currentTerm)) {
          stopServices();
        }
      }
    }

    @Override
    public void restart() {
      synchronized (PdLeaderServices.this) {
        if (!equals(currentTerm)) {
          return;
        }
        if (hold != null) {
          stopServices();
        }
        try {
          start();
          firstLeadership.complete(null);
        } catch (CairnException e) {
          stopServices();
          onFailure(e);
        }
      }
    }

    private void start() {
      initClusterId(leaderTerm);
      MemberRevocations.merge(dependencies.revocations(), leaderTerm);
      var membershipService = openMembershipService(leaderTerm);
      var routes = new RecoveryRoutes(recovery, dependencies.threads().commitPool());
      if (recovery.isCollecting()) {
        dependencies.port().serveDiscoveryAnd(routes::registerAlone);
        log.atWarn()
            .log(
                "PD is being recovered and serves nothing until the stores have reported; see"
                    + " `cairn pd-recover --status`");
      } else {
        running.addPages(routes::register);
        var loader =
            new TermLoader(dependencies, leaderTerm, running, PdLeaderServices.this::onFailure);
        hold = loader.start(membershipService);
        logReady(leaderTerm);
      }
    }

    @Override
    public @Nullable RecoveryHold hold() {
      synchronized (PdLeaderServices.this) {
        return equals(currentTerm) ? hold : null;
      }
    }

    @Override
    public boolean hasLease() {
      return leaderTerm.hasLease();
    }
  }

  /// Completes when this member first serves as leader.
  CompletableFuture<Void> firstLeadership() {
    return firstLeadership;
  }

  /// The first leader chooses the cluster id; every leader records it in its data directory.
  private void initClusterId(LeaderTerm leaderTerm) {
    var membership = dependencies.membership();
    if (membership.clusterId() == 0) {
      long id = Math.max(1, dependencies.env().random().nextLong() & ID_MASK);
      leaderTerm.apply(new MetaBatch().put(MetaKeys.CLUSTER_ID, id));
    }
    dependencies
        .directory()
        .bindToCluster(
            membership.clusterId(),
            MetaNumberCodec.read(leaderTerm, MetaKeys.REPLACED_CLUSTER_ID, 0));
  }

  private void logReady(LeaderTerm leaderTerm) {
    log.atInfo()
        .addKeyValue("cluster", Long.toUnsignedString(dependencies.membership().clusterId()))
        .addKeyValue("term", leaderTerm.term())
        .addKeyValue("client_url", dependencies.self().clientUrls().getFirst())
        .log("PD leader is ready to serve");
  }

  private MembershipService openMembershipService(LeaderTerm leaderTerm) {
    var self = dependencies.self();
    var membershipService =
        new MembershipService(leaderTerm, dependencies.membership(), dependencies.env().random());
    membershipService.recordFirstClusterId();
    membershipService.updateAttributes(self);
    if (dependencies.memberInfoFetcher().isSelfLocated()) {
      dependencies.memberInfoFetcher().fetchMembers(membershipService::updateLocation);
    } else if (membershipService.isPeerUrlTaken(self.id(), self.peerUrls())) {
      log.atWarn()
          .addKeyValue("peer_urls", self.peerUrls())
          .log(
              "--advertise-peer-urls is in use by another member; this member keeps its previous"
                  + " peer URL until it is restarted with a unique one");
    } else if (!self.peerUrls().isEmpty()) {
      membershipService.updatePeerUrls(self.id(), self.peerUrls());
    }
    return membershipService;
  }

  /// Losing leadership is not fatal, whichever thread notices it first.
  private void onFailure(Throwable thrown) {
    if (thrown instanceof CairnException failure && failure.code() == ErrorCode.PD_NOT_LEADING) {
      log.atInfo()
          .addKeyValue("reason", failure.getMessage())
          .log("leader task aborted: leadership lost");
    } else {
      dependencies.onFatal().accept(thrown);
    }
  }

  @Override
  public synchronized void onStepDown() {
    currentTerm = null;
    if (hold != null) {
      log.atInfo().log("PD leader stepped down");
    }
    stopServices();
  }

  private void stopServices() {
    dependencies.port().serveAsFollower();
    hold = null;
    running.stop();
    running = new RunningTerm(dependencies);
  }
}
