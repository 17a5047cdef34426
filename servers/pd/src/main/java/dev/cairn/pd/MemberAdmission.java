package dev.cairn.pd;

import dev.cairn.base.env.Env;
import dev.cairn.base.env.Loop;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.base.format.FormatLevel;
import dev.cairn.engine.Engine;
import dev.cairn.engine.raftlog.RaftLog;
import dev.cairn.pd.api.grpc.PeerConnections;
import dev.cairn.pd.api.http.JoinClient;
import dev.cairn.pd.api.tls.PdTls;
import dev.cairn.pd.config.PdConfig;
import dev.cairn.pd.metadata.format.StoredFormatLevels;
import dev.cairn.pd.metadata.kv.EngineView;
import dev.cairn.pd.metadata.member.Membership;
import dev.cairn.pd.metadata.member.PeerHints;
import dev.cairn.pd.metadata.member.Refusal;
import dev.cairn.pd.metadata.raft.ForcedCluster;
import dev.cairn.pd.metadata.raft.MemberIdentity;
import dev.cairn.raft.RaftConfig;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Decides whether this process may act as the member in its data directory, before Raft starts and
/// for as long as it runs. Also applies `--force-new-cluster`.

final class MemberAdmission implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(MemberAdmission.class);
  private static final Duration TICK = Duration.ofSeconds(1);

  private final PdConfig config;
  private final PdTls tls;
  private final Engine engine;
  private final Membership membership;
  private final ForcedCluster forced;
  private final boolean forcing;
  private final PeerHints hints;
  private final PeerConnections links;
  private final Loop loop;
  private volatile MemberIdentity identity;

  MemberAdmission(
      Env env,
      PdConfig config,
      PdTls tls,
      Engine engine,
      RaftLog raftLog,
      MemberIdentity stored,
      Consumer<Throwable> onFatal) {
    this.config = config;
    this.tls = tls;
    this.engine = engine;
    this.identity = stored;
    this.membership = new Membership(new EngineView(engine), stored.self(), () -> 0);
    this.forced = new ForcedCluster(env, engine, raftLog, PdExtensions.RECOVERY);
    var peers = new PdPeers(config);
    this.forcing = config.forceNewCluster() && !forced.isApplied();
    boolean alone = forcing || membership.allMembers().size() == 1;
    var listen = alone && config.peerUrls().isEmpty() ? null : peers.listenUrl();
    this.hints = peers.hints(membership.self());
    this.links = new PeerConnections(env, membership, () -> identity.group(), hints, tls, listen);
    if (raftLog.hardState(stored.group()).term() <= RaftConfig.INITIAL_TERM
        && membership.voters().contains(membership.self())) {
      links.locator().markEmpty();
    }
    links.locator().checkLog(() -> raftLog.lastIndex(identity.group()));
    this.loop = env.loops().open("pd-locator", onFatal);
  }

  PeerConnections links() {
    return links;
  }

  /// Where this member's peer port may be reachable.
  List<String> peerAddresses() {
    return hints.own();
  }

  /// Returns the identity to start Raft with. Blocks. Call it after the peer port has opened, so
  /// that two starting processes see each other, and before the client port does. Throws
  /// [CairnException]: CONFIG_INVALID, DATA_DIR_FOREIGN, MEMBER_REMOVED.
  MemberIdentity admit() {
    new PdPeers(config).mismatches(membership.allMembers()).forEach(log::warn);
    survey();
    checkLeaderRelease();
    if (forcing || membership.allMembers().size() == 1) {
      checkClientAddress();
    }
    if (forcing) {
      force();
    } else if (config.forceNewCluster()) {
      log.warn(
          "--force-new-cluster was already applied and has no effect; remove it. To apply it again, first start this member once without it");
    } else {
      forced.reset();
    }
    return identity;
  }

  private void survey() {
    var refusal = links.locator().survey();
    if (refusal.isPresent()) {
      throw failure(refusal.get());
    }
  }

  /// A cluster that requires the level of this release has no older member.
  private void checkLeaderRelease() {
    if (!new StoredFormatLevels(new EngineView(engine))
        .required()
        .includes(FormatLevel.SUPPORTED)) {
      var others =
          membership.allMembers().stream()
              .filter(member -> member.id() != membership.self().id())
              .flatMap(member -> member.clientUrls().stream())
              .map(URI::create);
      new JoinClient(others.toList(), tls).checkLeaderRelease();
    }
  }

  /// A sole member may have no peer port, and has no other member that would notice a copy.
  private void checkClientAddress() {
    long cluster = membership.clusterId();
    for (var url : membership.self().clientUrls()) {
      var address = URI.create(url).getAuthority();
      if (cluster != 0 && links.clusterIdAt(address) == cluster) {
        throw failure(new Refusal.Duplicate(address));
      }
    }
  }

  private void force() {
    // A second chance for a member that was slow to answer.
    survey();
    var running = links.locator().responders();
    if (!running.isEmpty()) {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID,
          "--force-new-cluster is refused because other members are running (%s): remove the flag, or, if the majority is lost for good, stop them first"
              .formatted(running));
    }
    var peers = new PdPeers(config);
    var urls = config.peerUrls().isEmpty() ? List.<String>of() : List.of(peers.advertisedPeerUrl());
    identity = forced.apply(identity, urls, config.tsoSaveInterval());
    log.atWarn()
        .addKeyValue("cluster", Long.toUnsignedString(membership.clusterId()))
        .log(
            "forced a new cluster with only this member; changes that it had not received are lost, so watches and standbys fail. A log backup has ended; without a backup schedule, start a new one and take a full backup. Remove --force-new-cluster, and add members with --join");
  }

  /// Keeps locating the members, and fails the process if it is refused later.
  void watch() {
    loop.execute(this::tick);
    var _ = links.locator().refusal().thenAccept(refusal -> loop.execute(() -> stop(refusal)));
  }

  private void tick() {
    links.locator().tick();
    loop.schedule(TICK, this::tick);
  }

  private void stop(Refusal refusal) {
    throw failure(refusal);
  }

  private CairnException failure(Refusal refusal) {
    return switch (refusal) {
      case Refusal.Duplicate(var address) ->
          new CairnException(
              ErrorCode.DATA_DIR_FOREIGN,
              "PD '%s' is already running at %s: %s is a copy of its data directory, which must not be used"
                  .formatted(config.name(), address, config.dataDir()));
      case Refusal.Wiped(var witness) ->
          new CairnException(
              ErrorCode.MEMBER_OUTDATED,
              "PD '%s' knows that PD '%s' has run before, but %s has none of its votes and log entries: it was wiped, or is the wrong directory"
                  .formatted(witness, config.name(), config.dataDir()));
      case Refusal.Restored(var witness, long last, long acknowledged) ->
          new CairnException(
              ErrorCode.MEMBER_OUTDATED,
              "PD '%s' knows that PD '%s' has stored log entries up to index %d, but the log in %s ends at %d: it was wiped or restored from an old copy"
                  .formatted(witness, config.name(), acknowledged, config.dataDir(), last));
      case Refusal.Superseded _ -> {
        log.warn("the cluster has continued without this member, after --force-new-cluster");
        yield identity.markRemoved(engine);
      }
    };
  }

  @Override
  public void close() {
    loop.close();
    links.close();
  }
}
