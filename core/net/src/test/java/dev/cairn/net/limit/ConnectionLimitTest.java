package dev.cairn.net.limit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.net.limit.ConnectionLimit.Kind;
import dev.cairn.net.limit.ConnectionLimit.Refusal;
import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class ConnectionLimitTest {
  private static final long LARGE_HEAP = 1L << 40;

  /// 64 connections: 48 for clients, and 56 with the members.
  private final ConnectionLimit limit = new ConnectionLimit(352, LARGE_HEAP);

  private final LimitedPort port = new LimitedPort(limit, "--addr");
  private final List<EmbeddedChannel> all = new ArrayList<>();

  /// Accepts a connection without letting the event loops run.
  private EmbeddedChannel accept(LimitedPort at, int host) {
    var address = new InetSocketAddress(InetAddress.ofLiteral("127.0.0." + host), 1);
    var channel =
        new EmbeddedChannel() {
          @Override
          protected SocketAddress remoteAddress0() {
            return address;
          }
        };
    new EmbeddedChannel(at.acceptHandler()).writeInbound(channel);
    all.add(channel);
    return channel;
  }

  private EmbeddedChannel connect(LimitedPort at, int host) {
    var channel = accept(at, host);
    all.forEach(EmbeddedChannel::runPendingTasks);
    return channel;
  }

  private List<EmbeddedChannel> connectMany(LimitedPort at, int count) {
    return Stream.generate(() -> connect(at, 1)).limit(count).toList();
  }

  private long open() {
    return all.stream().filter(EmbeddedChannel::isOpen).count();
  }

  @Test
  void theLimitFollowsTheDescriptorsThatStorageLeavesAndTheHeap() {
    var process = new ConnectionLimit(4096, LARGE_HEAP);
    assertThat(process.connectionsMax()).isEqualTo(2560);
    var first = process.reserveForStore(512);
    var second = process.reserveForStore(-1);
    assertThat(process.connectionsMax()).isEqualTo(768);
    first.run();
    second.run();
    assertThat(process.connectionsMax()).isEqualTo(2560);
    assertThat(new ConnectionLimit(Long.MAX_VALUE, 256 << 20).connectionsMax()).isEqualTo(4096);
  }

  @Test
  void silentConnectionsDisplaceEachOtherButNoClientProbeOrOtherHost() {
    var client = connect(port, 1);
    assertThat(port.admit(client, () -> false)).isTrue();
    var otherHost = connect(port, 2);
    var probe = connect(new LimitedPort(limit, "--status-addr"), 1);
    var silent = connectMany(port, 200);
    assertThat(open()).isEqualTo(64);
    assertThat(List.of(client, otherHost, probe, silent.getLast()))
        .allMatch(EmbeddedChannel::isOpen);
    assertThat(limit.refusals(Refusal.DISPLACED)).isEqualTo(203 - 64);
  }

  @Test
  void excessClientsAreRefusedUntilOneLeavesAndMembersAreNot() {
    var clients = connectMany(port, 48);
    assertThat(clients).allMatch(client -> port.admit(client, () -> false));
    var late = connect(port, 1);
    assertThat(port.admit(late, () -> false)).isFalse();
    assertThat(port.refusal()).contains("limit of 48 client connections");
    var _ = clients.getFirst().close();
    assertThat(port.admit(late, () -> false)).isTrue();

    for (int i = 0; i < 20; i++) {
      assertThat(port.admit(connect(port, 1), () -> true)).isTrue();
    }
    assertThat(limit.count(Kind.MEMBER)).isEqualTo(8);
    assertThat(open()).isEqualTo(64);
  }

  @Test
  void aBurstIsRefusedWhileTheDisplacedHaveNotClosed() {
    connectMany(port, 64);
    for (int i = 0; i < 100; i++) {
      accept(port, 1);
    }
    assertThat(open()).isEqualTo(64 + 8);
    assertThat(limit.refusals(Refusal.NO_ROOM)).isEqualTo(92);
  }

  @Test
  void aPortWithItsOwnLimitClosesItsLeastRecentlyUsedConnection() {
    var status = new LimitedPort(limit, "--status-addr", 2);
    var others = connectMany(port, 5);
    var two = connectMany(status, 2);
    status.touch(two.getFirst());
    connect(status, 1);
    assertThat(two).map(EmbeddedChannel::isOpen).containsExactly(true, false);
    assertThat(others).allMatch(EmbeddedChannel::isOpen);
    status.close();
    assertThat(limit.count(Kind.UNASSIGNED)).isEqualTo(5);
  }
}
