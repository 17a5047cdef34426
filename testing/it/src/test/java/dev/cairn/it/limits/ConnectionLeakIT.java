package dev.cairn.it.limits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.cairn.base.env.SystemEnv;
import dev.cairn.it.cluster.CairnClients;
import dev.cairn.it.cluster.Member;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.rpc.channel.ChannelPool;
import dev.cairn.rpc.channel.EventLoops;
import dev.cairn.rpc.channel.HostPort;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import kvproto.kvrpcpb.RawGetRequest;
import kvproto.logbackuppb.GetLastFlushTSOfRegionRequest;
import kvproto.logbackuppb.LogBackupGrpc;
import kvproto.pdpb.GetAllStoresRequest;
import kvproto.pdpb.PDGrpc;
import kvproto.tikvpb.TikvGrpc;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A client leaks connections to a store and a PD that have few file descriptors.
@Tag("soak")
final class ConnectionLeakIT {
  private static final int DESCRIPTORS = 768;

  private final RealCluster cluster =
      RealCluster.withStores(3).inProcess(all -> all.stores().subList(1, 3)).build();
  private final EventLoops eventLoops = EventLoops.open("leak", 1);
  private final ChannelPool leaked =
      new ChannelPool(eventLoops, SystemEnv.create().loops(), ChannelPool.Config.DEFAULT);
  private final List<Socket> silent = new ArrayList<>();

  @AfterEach
  void close() throws IOException {
    stopLeaking();
    eventLoops.close();
    cluster.close();
  }

  private void stopLeaking() throws IOException {
    leaked.close();
    for (var socket : silent) {
      socket.close();
    }
  }

  @Test
  void theExcessIsRefusedWhileStorageMembersAndProbesKeepWorking() throws IOException {
    var pd = cluster.pd();
    var store = cluster.stores().getFirst();
    var limited = List.of(pd, store);
    limited.forEach(
        member -> member.process().launchWith(List.of("prlimit", "--nofile=" + DESCRIPTORS)));
    assertThatCode(cluster::start).as(cluster::describe).doesNotThrowAnyException();
    var listStores = GetAllStoresRequest.newBuilder().setHeader(cluster.pdView().header()).build();
    // First, so that the leak also takes the places that these two held.
    var restarted = cluster.stores().get(1);
    restarted.process().kill();
    cluster.stores().get(2).process().kill();

    leakClients(
        store,
        channel ->
            TikvGrpc.newBlockingStub(channel)
                .withDeadlineAfter(1, TimeUnit.MINUTES)
                .rawGet(RawGetRequest.getDefaultInstance()));
    assertThatCode(() -> verifyForLogBackup(store, DESCRIPTORS)).doesNotThrowAnyException();
    leakClients(
        pd,
        channel ->
            PDGrpc.newBlockingStub(channel)
                .withDeadlineAfter(1, TimeUnit.MINUTES)
                .getAllStores(listStores));
    for (var address : List.of(store.address(), store.statusAddress(), pd.address())) {
      var target = HostPort.parse(address, "the test");
      for (int i = 0; i < DESCRIPTORS; i++) {
        silent.add(new Socket(target.host(), target.port()));
      }
    }
    awaitEndOfBurst(pd, store);

    // The restarted store needs new connections to both, and then is the other half of the quorum.
    restarted.process().start();
    cluster.awaitServing(restarted, RealCluster.DEADLINE);
    RealCluster.awaiting("a leader among the two stores")
        .until(() -> store.leaders() + restarted.leaders() > 0);
    for (var member : limited) {
      RealCluster.awaiting(member.name() + " is ready and has descriptors left")
          .until(() ->
              member.status("/ready") == 200 && member.status("/ready/file-descriptors") == 200);
      RealCluster.awaiting(member.name() + " counts the restarted store")
          .until(() -> member.metric("cairn_connections{kind=\"member\"}") > 0);
      assertThat(member.metric("cairn_connections_refused_total{reason=\"client_limit\"}"))
          .isPositive();
      assertThat(member.metric("cairn_connections_refused_total{reason=\"displaced\"}"))
          .isPositive();
      assertThat(
              member
                  .process()
                  .output()
                  .lines()
                  .filter(line -> line.contains("too many connections")))
          .hasSizeBetween(1, 20);
      assertThat(member.process().output()).doesNotContain("Too many open files");
    }

    stopLeaking();
    for (var member : limited) {
      RealCluster.awaiting(member.name() + " has room for clients again")
          .until(() -> member.metric("cairn_connections{kind=\"client\"}") < 20);
    }
    try (var client = CairnClients.patient(pd.address()).connect()) {
      client.raw().put("key", "value");
      assertThat(client.raw().get("key")).contains("value");
    }
  }

  /// PD makes this call before it gives a store the log backup's credentials.
  private void verifyForLogBackup(Member store, int lane) {
    var _ =
        LogBackupGrpc.newBlockingStub(leaked.channel(store.address(), lane))
            .withDeadlineAfter(1, TimeUnit.MINUTES)
            .getLastFlushTSOfRegion(GetLastFlushTSOfRegionRequest.getDefaultInstance());
  }

  /// The kernel completes connections before a server accepts them, and during a burst a server may
  /// close any new one. A port accepts in order, so an answer on a new connection marks the end.
  private void awaitEndOfBurst(Member pd, Member store) {
    RealCluster.awaiting("the store's gRPC port has accepted the burst")
        .untilAsserted(() -> verifyForLogBackup(store, DESCRIPTORS + 1));
    for (var member : List.of(pd, store)) {
      RealCluster.awaiting(member.name() + " has closed the displaced connections")
          .until(() ->
              member.get("/metrics").body().contains("cairn_connections{kind=\"closing\"} 0"));
    }
  }

  /// Opens connections that make a call each, until one is refused.
  private void leakClients(Member server, Consumer<Channel> call) {
    for (int lane = 0; lane < DESCRIPTORS; lane++) {
      try {
        call.accept(leaked.channel(server.address(), lane));
      } catch (StatusRuntimeException refused) {
        assertThat(refused).hasMessageMatching("UNAVAILABLE: .*limit of \\d+ client connections.*");
        assertThat(lane).isBetween(50, DESCRIPTORS / 2);
        return;
      }
    }
    throw new AssertionError(server.name() + " refused no connection");
  }
}
