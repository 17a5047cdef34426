package dev.cairn.pd;

import dev.cairn.base.env.Env;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.base.format.MemberFormat;
import dev.cairn.engine.Engine;
import dev.cairn.engine.raftlog.RaftLog;
import dev.cairn.engine.raftlog.segment.SegmentRaftLog;
import dev.cairn.engine.raftlog.segment.SegmentRaftLogConfig;
import dev.cairn.engine.rocks.RocksEngine;
import dev.cairn.engine.rocks.RocksOptions;
import dev.cairn.net.revocation.Revocations;
import dev.cairn.pd.api.grpc.PeerConnections;
import dev.cairn.pd.api.http.JoinClient;
import dev.cairn.pd.api.tls.PdTls;
import dev.cairn.pd.config.PdConfig;
import dev.cairn.pd.metadata.format.StoredFormatLevels;
import dev.cairn.pd.metadata.kv.EngineView;
import dev.cairn.pd.metadata.kv.MetaKeys;
import dev.cairn.pd.metadata.kv.MetaNumberCodec;
import dev.cairn.pd.metadata.member.Member;
import dev.cairn.pd.metadata.member.Membership;
import dev.cairn.pd.metadata.raft.MemberIdentity;
import dev.cairn.pd.metadata.raft.MetaReplica;
import dev.cairn.pd.metadata.raft.RaftTimingConfig;
import dev.cairn.rpc.placement.BackgroundMarker;
import java.io.IOException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// This member's metadata replica and its connections to the other members.
record LocalReplica(
    MetaReplica replica,
    MemberAdmission admission,
    Membership membership,
    Revocations revocations) {
  private static final Logger log = LoggerFactory.getLogger(LocalReplica.class);
  private static final long LOG_SEGMENT_BYTES = 16 << 20;

  PeerConnections links() {
    return admission.links();
  }

  void servePeers(Member self, DataDirectory directory, Consumer<Throwable> onFatal)
      throws IOException {
    links().serve(replica.inbound(), self, directory.snapshotDir().resolve("receive"), onFatal);
    admission.watch();
  }

  /// Opens the storage and the peer port, and creates or joins a cluster if the directory is new.
  /// `resources` closes what was opened.
  static LocalReplica open(
      Env env,
      PdConfig config,
      RaftTimingConfig timing,
      PdTls tls,
      DataDirectory directory,
      Consumer<Throwable> onFatal,
      CloseStack resources)
      throws IOException {
    var engine = RocksEngine.open(env.disk(), directory.engineDir(), RocksOptions.withoutWal());
    resources.add(engine::close);
    var segments = SegmentRaftLogConfig.defaults().withSegmentBytes(LOG_SEGMENT_BYTES);
    var raftLog = SegmentRaftLog.open(env.disk(), directory.raftLogDir(), segments);
    resources.add(raftLog::close);
    var revocations = Revocations.load(tls.tls(), env.disk(), config.dataDir());
    var stored = loadOrCreateIdentity(env, config, tls, engine, raftLog, directory);
    var snapshots = directory.snapshotDir();
    var format = formatReporter(env, engine, directory, onFatal, resources);
    var admission = new MemberAdmission(env, config, tls, engine, raftLog, stored, onFatal);
    resources.add(admission::close);
    var links = admission.links();
    links.openPort(format);
    var identity = admission.admit();
    directory.markAsMember();
    var dependencies =
        new MetaReplica.Dependencies(env, engine, raftLog, links.transport(), snapshots, onFatal);
    var replica = new MetaReplica(dependencies, identity, timing);
    resources.add(replica::close);
    var membership =
        new Membership(replica.view(), identity.self(), replica::leader, admission.peerAddresses());
    var exchange =
        MemberRevocations.follow(revocations, tls.tls(), membership, env.loops(), onFatal);
    resources.add(exchange::close);
    // The first member to start gets no answer, and relies on its file.
    var _ = exchange.catchUp();
    return new LocalReplica(replica, admission, membership, revocations);
  }

  /// The leader asks every second for this member's format levels. Each time, the member compares
  /// its directory with the required level in its own copy of the metadata.
  private static Supplier<MemberFormat> formatReporter(
      Env env,
      Engine engine,
      DataDirectory directory,
      Consumer<Throwable> onFatal,
      CloseStack resources) {
    var marker = new BackgroundMarker(directory, env.loops(), onFatal);
    resources.add(marker::close);
    var levels = new StoredFormatLevels(new EngineView(engine));
    return () -> {
      marker.require(levels.required());
      return MemberFormat.of(directory);
    };
  }

  private static MemberIdentity loadOrCreateIdentity(
      Env env,
      PdConfig config,
      PdTls tls,
      Engine engine,
      RaftLog raftLog,
      DataDirectory directory) {
    if (config.forceNewCluster() && MemberIdentity.read(engine, config.name()) == null) {
      throw PdConfigCheck.nothingToForce(config);
    }
    var joinUrls = new PdPeers(config).joinUrls();
    if (joinUrls.isEmpty()) {
      return new PdPeers(config).initialMembers().loadOrBootstrap(engine, raftLog, env.disk());
    }
    var call = new JoinClient(joinUrls, tls);
    var stored = MemberIdentity.read(engine, config.name());
    if (stored != null) {
      checkCluster(MetaNumberCodec.read(new EngineView(engine), MetaKeys.CLUSTER_ID, 0), call);
      return stored;
    }
    var self = ClientUrl.parse("--client-urls", config.clientUrls()).toString();
    for (var pd : joinUrls) {
      if (pd.toString().equals(self) || pd.toString().equals(config.advertiseClientUrls())) {
        throw new CairnException(
            ErrorCode.CONFIG_INVALID,
            "--join lists this member's own URL %s: list only members of the running cluster"
                .formatted(pd));
      }
    }
    var accepted = call.join(config.name(), new PdPeers(config).advertisedPeerUrl());
    directory.mark(accepted.required());
    var joinState = accepted.joinState();
    log.atInfo()
        .addKeyValue("name", config.name())
        .addKeyValue("members", joinState.members().stream().map(Member::name).toList())
        .log("joining the PD cluster as a learner; waiting for a metadata snapshot");
    return joinState.initializeStorage(engine, raftLog, env.disk());
  }

  /// A member that restarts with `--join` needs no response from those URLs, but fails if they
  /// belong to another cluster.
  private static void checkCluster(long localId, JoinClient call) {
    long remoteId = localId == 0 ? 0 : call.clusterId();
    if (remoteId != 0 && remoteId != localId) {
      throw new CairnException(
          ErrorCode.DATA_DIR_FOREIGN,
          "the data directory belongs to cluster %s, but --join points to cluster %s"
              .formatted(Long.toUnsignedString(localId), Long.toUnsignedString(remoteId)));
    }
  }
}
