package dev.cairn.server;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.config.ConfigBinder;
import dev.cairn.base.config.ConfigSource;
import dev.cairn.base.env.Env;
import dev.cairn.base.env.MemoryDisk;
import dev.cairn.engine.metapb.RegionCodec;
import dev.cairn.engine.replicated.Epoch;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.engine.replicated.Region;
import dev.cairn.net.warmup.WarmUp;
import dev.cairn.rpc.channel.EventLoops;
import dev.cairn.rpc.channel.HostPort;
import dev.cairn.rpc.placement.PdClient;
import dev.cairn.server.admission.ShedLoad;
import dev.cairn.server.config.LiveSettings;
import dev.cairn.server.config.StoreServerConfig;
import dev.cairn.server.extension.Teardown;
import dev.cairn.server.grpc.StartupGate;
import dev.cairn.server.grpc.WarmUpClient;
import dev.cairn.server.grpc.WarmUpRequests;
import dev.cairn.server.memory.MemoryPlan;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import kvproto.kvrpcpb.Context;

/// Warms up a store's process with requests to two [ScratchStore]s, a leader and a follower.
///
/// They have their own threads and metrics, and keep their files in memory. Their loopback ports
/// have the store's certificates and roles. From PD they only read timestamps and the GC safe
/// point.
final class StoreWarmUp implements WarmUp.Workload {
  /// PD never allocates such ids, so no request that is meant for the cluster is served.
  private static final long ID = 1L << 62;

  private static final Peer LEADER = new Peer(ID + 1, ID + 1, Peer.Role.VOTER);

  /// It begins as a learner, so that the leader need not wait for an election timeout.
  private static final Peer FOLLOWER = new Peer(ID + 2, ID + 2, Peer.Role.LEARNER);

  private static final Region REGION =
      new Region(ID, KeyRange.ALL, new Epoch(1, 1), List.of(LEADER, FOLLOWER));

  /// Upper limits, not allocations.
  private static final MemoryPlan MEMORY =
      new MemoryPlan(96L << 20, 32L << 20, 16L << 20, 48L << 20);

  /// The warm-up ends early once its Raft logs take the heap divided by this.
  private static final int HEAP_SHARES = 32;

  private static final Map<String, String> SETTINGS =
      Map.of(
          "server.addr", WarmUp.LISTEN.toString(),
          "raft-engine.target-file-size", "1MiB",
          "raft-engine.memory-limit", "1MiB",
          "raftstore.pd-heartbeat-tick-interval", "250ms",
          "rocksdb.max-open-files", "32",
          "disk.scrub-bytes-per-sec", "0B");

  private final WarmUp warmUp;
  private final ServerContext real;
  private final ClusterHandles handles;
  private final TransactionComponent txn;

  /// `real` and `serving` are those of the store that serves the cluster.
  StoreWarmUp(WarmUp warmUp, ServerContext real, ServingComponents serving) {
    this.warmUp = warmUp;
    this.real = real;
    this.handles = serving.handles();
    this.txn = serving.txn();
  }

  @Override
  public void run() throws IOException, InterruptedException {
    if (real.config().storage().rawFormat() != RawFormat.V1TTL) {
      txn.allocateLatestWriteCache();
    }
    var disk = new MemoryDisk();
    try (var eventLoops = EventLoops.open(WarmUp.THREAD_PREFIX + "grpc", 1);
        var loopback =
            new ClusterConnections(handles.cluster(), eventLoops, warmUp.scratchLoops());
        var teardown = new Teardown();
        var clientChannels = loopback.channels().on(eventLoops)) {
      var leader = open(context(disk, "leader"), eventLoops, loopback, teardown);
      var follower = open(context(disk, "follower"), eventLoops, loopback, teardown);
      follower.start(REGION, FOLLOWER, address(leader));
      leader.start(REGION, LEADER, address(follower));
      var target =
          Context.newBuilder()
              .setRegionId(REGION.id())
              .setRegionEpoch(RegionCodec.toProto(REGION).getRegionEpoch())
              .setPeer(RegionCodec.toProto(LEADER))
              .setClusterId(~handles.clusterId())
              .build();
      var requests =
          new WarmUpRequests(
              new WarmUpClient(clientChannels, address(leader), warmUp.callTimeout()),
              target,
              real.config().storage().rawFormat(),
              PdClient.await(loopback.pd().timestamp()));
      do {
        requests.sendRound();
        warmUp.countRound();
      } while (!warmUp.isOver() && disk.usedBytes() < real.memory().heap() / HEAP_SHARES);
    }
  }

  private ScratchStore open(
      ServerContext context, EventLoops eventLoops, ClusterConnections loopback, Teardown teardown)
      throws IOException {
    var directory = new DataDir(context.env().disk(), context.config().storage().dataDir());
    return new ScratchStore(context, eventLoops, handles.forScratch(directory, loopback), teardown);
  }

  /// The host is the one in the certificate. Connections go to the loopback interface regardless.
  private String address(ScratchStore store) {
    var host =
        handles.cluster().tls().isOn()
            ? StoreServer.advertisedHosts(real.config()).getFirst()
            : WarmUp.LISTEN.host();
    return new HostPort(host, store.port()).toString();
  }

  /// Of the store's settings, only the API version applies.
  private ServerContext context(MemoryDisk disk, String name) {
    var flags =
        SETTINGS.entrySet().stream()
            .map(entry -> new ConfigSource.Flag("warm-up", entry.getKey(), entry.getValue()))
            .toList();
    var base = ConfigBinder.bind(StoreServerConfig.DEFAULT, ConfigSource.flags(flags));
    var storage = real.config().storage();
    var config =
        base.withStorage(base.storage().withRawFormat(storage.rawFormat()))
            .withDataDir(storage.dataDir().toAbsolutePath().resolve("warm-up-" + name));
    var env = new Env(real.env().clock(), real.env().random(), disk, warmUp.scratchLoops());
    return new ServerContext(
        env,
        env,
        real.clusterClock(),
        config,
        LiveSettings.open(disk, config, MEMORY),
        MEMORY,
        new PrometheusRegistry(),
        new ShedLoad(),
        new StartupGate(),
        warmUp::fail,
        warmUp::fail,
        () -> true);
  }
}
