package dev.cairn.pd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.cairn.base.env.Env;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.net.port.FreePorts;
import dev.cairn.pd.config.PdConfig;
import dev.cairn.rpc.channel.ChannelPool;
import dev.cairn.rpc.channel.EventLoops;
import io.grpc.Channel;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import kvproto.etcdserverpb.ClusterGrpc;
import kvproto.etcdserverpb.MemberListRequest;
import kvproto.pdpb.GetMembersRequest;
import kvproto.pdpb.PDGrpc;

/// Real PD members on local ports, which can be stopped and started with other flags.
public final class LocalMembers implements AutoCloseable {
  public static final Duration TIMEOUT = Duration.ofSeconds(90);

  final Env env = SystemEnv.create();
  private final EventLoops eventLoops = EventLoops.open("test", 1);
  private final ChannelPool channels =
      new ChannelPool(eventLoops, env.loops(), ChannelPool.Config.DEFAULT);
  private final Map<String, PdConfig> configs = new TreeMap<>();
  private final Map<String, PdServer> running = new TreeMap<>();
  private final Path dir;

  /// A client URL and a peer URL.
  public record Urls(String client, String peer) {
    public static Urls free() {
      return new Urls(FreePorts.nextUrl(), FreePorts.nextUrl());
    }
  }

  public LocalMembers(Path dir) {
    this.dir = dir;
  }

  public PdConfig config(String name, Urls urls, String initialCluster, String join) {
    return PdConfig.of(dir.resolve(name), urls.client())
        .with("name", name)
        .with("peer-urls", urls.peer())
        .with("initial-cluster", initialCluster)
        .with("join", join);
  }

  /// The flags of the member's last start.
  PdConfig config(String name) {
    return Objects.requireNonNull(configs.get(name), name);
  }

  public Urls urls(String name) {
    return new Urls(config(name).clientUrls(), config(name).peerUrls());
  }

  public PdServer start(PdConfig config) {
    var server = PdServer.start(env, config);
    configs.put(config.name(), config);
    running.put(config.name(), server);
    return server;
  }

  /// Starts `a`, `b` and `c` at new addresses, with an `--initial-cluster` that lists them.
  public void startThree() {
    var urls = new TreeMap<>(Map.of("a", Urls.free(), "b", Urls.free(), "c", Urls.free()));
    var list =
        urls.entrySet().stream()
            .map(entry -> entry.getKey() + "=" + entry.getValue().peer())
            .collect(Collectors.joining(","));
    urls.forEach((name, at) -> start(config(name, at, list, "")));
    awaitMembers("a", "b", "c");
  }

  public PdServer server(String name) {
    return Objects.requireNonNull(running.get(name), name);
  }

  public void stop(String... names) {
    for (var name : names) {
      Objects.requireNonNull(running.remove(name), name).close();
    }
  }

  /// Copies the directory of a stopped member. Returns flags for the copy, at new addresses.
  PdConfig copy(String name) throws IOException {
    var from = dir.resolve(name);
    var to = dir.resolve(name + "-copy");
    try (var files = Files.walk(from)) {
      for (var file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file)));
      }
    }
    var urls = Urls.free();
    var original = config(name);
    return PdConfig.of(to, urls.client())
        .with("name", name)
        .with("peer-urls", original.peerUrls().isEmpty() ? "" : urls.peer())
        .with("initial-cluster", original.initialCluster());
  }

  Channel channel(String name) {
    var address = URI.create(config(name).clientUrls()).getAuthority();
    channels.retryNow(address);
    return channels.channel(address);
  }

  Channel peerChannel(String name) {
    return channels.channel(URI.create(urls(name).peer()).getAuthority());
  }

  /// Waits until each of these members has a leader and lists exactly them, with the URLs of their
  /// last start, in `GetMembers` and in the etcd member list.
  public void awaitMembers(String... names) {
    var expected =
        Arrays.stream(names)
            .map(name -> {
              var urls = urls(name);
              var peers = urls.peer().isEmpty() ? List.<String>of() : List.of(urls.peer());
              return describe(name, List.of(urls.client()), peers);
            })
            .toList();
    for (var name : names) {
      await()
          .atMost(TIMEOUT)
          .ignoreExceptions()
          .untilAsserted(() -> assertMembers(channel(name), expected));
    }
  }

  private static void assertMembers(Channel channel, List<String> expected) {
    var pd = PDGrpc.newBlockingStub(channel).getMembers(GetMembersRequest.getDefaultInstance());
    assertThat(pd.hasLeader()).isTrue();
    assertThat(pd.getMembersList())
        .map(one -> describe(one.getName(), one.getClientUrlsList(), one.getPeerUrlsList()))
        .containsExactlyInAnyOrderElementsOf(expected);
    var etcd =
        ClusterGrpc.newBlockingStub(channel).memberList(MemberListRequest.getDefaultInstance());
    assertThat(etcd.getMembersList())
        .map(one -> describe(one.getName(), one.getClientURLsList(), one.getPeerURLsList()))
        .containsExactlyInAnyOrderElementsOf(expected);
  }

  private static String describe(String name, List<String> clientUrls, List<String> peerUrls) {
    return name + " " + List.copyOf(clientUrls) + " " + List.copyOf(peerUrls);
  }

  @Override
  public void close() {
    running.values().forEach(PdServer::close);
    channels.close();
    eventLoops.close();
  }
}
