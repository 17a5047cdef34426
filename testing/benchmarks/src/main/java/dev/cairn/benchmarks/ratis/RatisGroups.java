package dev.cairn.benchmarks.ratis;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.client.RaftClientConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.retry.RetryPolicies;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;
import org.jspecify.annotations.Nullable;

/// Runs an Apache Ratis server, or a client that adds many idle Raft groups to three servers.
///
/// Peers are given as `ID=HOST:PORT,...`. A server creates `DIRECTORY.ready` once it serves.
public final class RatisGroups {
  private static final int ADDED_AT_ONCE = 8;
  private static final int GROUPS_PER_LINE = 100;
  private static final Duration UNTIL_LEADERS = Duration.ofMinutes(3);

  private final List<RaftPeer> peers;
  private final RaftClient client;
  private final int wanted;
  private final long begun = System.nanoTime();
  private final AtomicInteger next = new AtomicInteger();
  private final AtomicReference<@Nullable String> failure = new AtomicReference<>();
  private final List<RaftGroupId> added = new ArrayList<>();

  private RatisGroups(List<RaftPeer> peers, RaftClient client, int wanted) {
    this.peers = peers;
    this.client = client;
    this.wanted = wanted;
  }

  /// Runs a server, or adds groups.
  public static void main(String[] args) throws IOException, InterruptedException {
    if (args.length == 4 && args[0].equals("serve")) {
      serve(args[1], new File(args[2]), peers(args[3]));
    } else if (args.length == 3 && args[0].equals("groups")) {
      groups(Integer.parseInt(args[1]), peers(args[2]));
    } else {
      System.err.println("usage: serve ID DIR PEERS | groups N PEERS");
      System.exit(2);
    }
  }

  private static List<RaftPeer> peers(String text) {
    var peers = new ArrayList<RaftPeer>();
    for (String peer : text.split(",", -1)) {
      var parts = peer.split("=", 2);
      peers.add(RaftPeer.newBuilder().setId(parts[0]).setAddress(parts[1]).build());
    }
    return peers;
  }

  private static void serve(String id, File dir, List<RaftPeer> peers)
      throws IOException, InterruptedException {
    var self = peers.stream().filter(peer -> peer.getId().toString().equals(id)).findFirst();
    var address = self.orElseThrow(() -> new IllegalArgumentException("no peer " + id));
    var server =
        RaftServer.newBuilder()
            .setServerId(address.getId())
            .setProperties(serverProperties(dir, address.getAddress()))
            .setStateMachineRegistry(group -> new BaseStateMachine())
            .build();
    server.start();
    Files.createFile(Path.of(dir + ".ready"));
    new CountDownLatch(1).await();
  }

  /// Tunes Ratis as far as possible for many idle groups.
  private static RaftProperties serverProperties(File dir, String address) {
    var properties = new RaftProperties();
    RaftServerConfigKeys.setStorageDir(properties, List.of(dir));
    var colon = address.lastIndexOf(':');
    GrpcConfigKeys.Server.setHost(properties, address.substring(0, colon));
    GrpcConfigKeys.Server.setPort(properties, Integer.parseInt(address.substring(colon + 1)));

    // A leader sends heartbeats at half the smallest timeout.
    RaftServerConfigKeys.Rpc.setTimeoutMin(properties, seconds(30));
    RaftServerConfigKeys.Rpc.setTimeoutMax(properties, seconds(60));
    RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(properties, seconds(5));
    RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(properties, seconds(15));
    RaftServerConfigKeys.Rpc.setRequestTimeout(properties, seconds(30));
    // Otherwise a follower that wakes up late sleeps for another whole timeout.
    RaftServerConfigKeys.setSleepDeviationThreshold(properties, seconds(10));

    // Each group has its own write buffer, which must hold the largest append.
    RaftServerConfigKeys.Log.setSegmentSizeMax(properties, SizeInBytes.valueOf("64KB"));
    RaftServerConfigKeys.Log.setPreallocatedSize(properties, SizeInBytes.valueOf("4KB"));
    RaftServerConfigKeys.Log.setWriteBufferSize(properties, SizeInBytes.valueOf("8KB"));
    RaftServerConfigKeys.Log.Appender.setBufferByteLimit(properties, SizeInBytes.valueOf("4KB"));

    // One stream per follower, without a second one for heartbeats.
    GrpcConfigKeys.Server.setHeartbeatChannel(properties, false);
    return properties;
  }

  private static TimeDuration seconds(int seconds) {
    return TimeDuration.valueOf(seconds, TimeUnit.SECONDS);
  }

  private static void groups(int wanted, List<RaftPeer> peers)
      throws IOException, InterruptedException {
    var properties = new RaftProperties();
    RaftClientConfigKeys.Rpc.setRequestTimeout(properties, seconds(60));
    String trouble;
    try (var client =
        RaftClient.newBuilder()
            .setProperties(properties)
            .setRaftGroup(RaftGroup.valueOf(RaftGroupId.randomId(), peers))
            .setRetryPolicy(RetryPolicies.noRetry())
            .build()) {
      var groups = new RatisGroups(peers, client, wanted);
      trouble = groups.addAll() && groups.awaitLeaders() ? null : groups.failure.get();
    }
    if (trouble != null) {
      System.err.println(trouble);
      System.exit(1);
    }
  }

  private boolean addAll() throws InterruptedException {
    var threads = new ArrayList<Thread>();
    for (int i = 0; i < ADDED_AT_ONCE; i++) {
      var thread = new Thread(this::addSome, "adder-" + i);
      thread.start();
      threads.add(thread);
    }
    for (Thread thread : threads) {
      thread.join();
    }
    if (added.size() < wanted) {
      stopped("a thread of this program died");
    }
    return failure.get() == null;
  }

  private void addSome() {
    for (int i = next.getAndIncrement(); i < wanted && failure.get() == null; ) {
      var group = RaftGroup.valueOf(RaftGroupId.randomId(), peers);
      for (int n = 0; n < peers.size(); n++) {
        // Rotate the server that gets the group first, so that each leads some.
        var peer = peers.get((i + n) % peers.size()).getId();
        try {
          var reply = client.getGroupManagementApi(peer).add(group);
          if (!reply.isSuccess()) {
            throw new IOException(String.valueOf(reply.getException()));
          }
        } catch (IOException | RuntimeException e) {
          stopped(peer + " failed to add a group: " + root(e));
          return;
        }
      }
      count(group.getGroupId());
      i = next.getAndIncrement();
    }
  }

  private synchronized void count(RaftGroupId group) {
    added.add(group);
    if (added.size() % GROUPS_PER_LINE == 0) {
      System.err.printf("%d groups after %.1f s%n", added.size(), secondsSoFar());
    }
  }

  private boolean awaitLeaders() throws InterruptedException {
    var leaders = new TreeMap<String, Integer>();
    var without = new ArrayList<>(added);
    var deadline = System.nanoTime() + UNTIL_LEADERS.toNanos();
    while (true) {
      try {
        removeThoseWithLeader(without, leaders);
      } catch (IOException e) {
        stopped("a server stopped responding: " + root(e));
        return false;
      }
      if (without.isEmpty()) {
        System.err.printf("each has a leader after %.1f s: %s%n", secondsSoFar(), leaders);
        return true;
      }
      if (System.nanoTime() > deadline) {
        stopped(
            "%d of them had no leader %d s later"
                .formatted(without.size(), UNTIL_LEADERS.toSeconds()));
        return false;
      }
      Thread.sleep(1000);
    }
  }

  /// Queries one server per group, spreading the queries over the servers.
  private void removeThoseWithLeader(List<RaftGroupId> groups, Map<String, Integer> leaders)
      throws IOException {
    for (var all = groups.iterator(); all.hasNext(); ) {
      var group = all.next();
      var asked = peers.get(Math.floorMod(group.hashCode(), peers.size())).getId();
      var role = client.getGroupManagementApi(asked).info(group).getRoleInfoProto();
      var leader = leader(role, asked);
      if (!leader.isEmpty()) {
        leaders.merge(leader, 1, Integer::sum);
        all.remove();
      }
    }
  }

  /// Empty if the server knows no leader.
  private static String leader(RoleInfoProto role, RaftPeerId asked) {
    return role.getRole() == RaftPeerRole.LEADER
        ? asked.toString()
        : role.getFollowerInfo().getLeaderInfo().getId().getId().toStringUtf8();
  }

  private synchronized void stopped(String why) {
    failure.compareAndSet(null, "stopped at %d groups because %s".formatted(added.size(), why));
  }

  private double secondsSoFar() {
    return (System.nanoTime() - begun) / 1e9;
  }

  private static Throwable root(Throwable thrown) {
    return thrown.getCause() == null ? thrown : root(thrown.getCause());
  }
}
