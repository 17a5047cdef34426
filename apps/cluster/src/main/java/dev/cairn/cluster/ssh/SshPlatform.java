package dev.cairn.cluster.ssh;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.hash.Hashing;
import com.google.common.io.MoreFiles;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.cluster.control.Platform;
import dev.cairn.cluster.control.Topology;
import dev.cairn.cluster.plan.ClusterState;
import dev.cairn.cluster.plan.Instance;
import dev.cairn.cluster.plan.Server;
import dev.cairn.tools.io.ErrorLine;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Installs and runs servers on hosts. All its state is on them; see `control.sh`. Not thread-safe.
public final class SshPlatform implements Platform, AutoCloseable {
  /// So that a dead host does not delay every observation.
  private static final Duration RECONNECT_INTERVAL = Duration.ofSeconds(30);

  private static final String PLATFORM_PREFIX = "platform\t";

  private final Topology topology;
  private final Path archive;
  private final String release;
  private final @Nullable String releasePlatform;
  private final String listen;
  private final String environment;
  private final SshHosts hosts;
  private final Set<String> knownHosts = new TreeSet<>();
  private final Map<String, String> hostPlatforms = new HashMap<>();
  private final Set<Server> seenRegistered = new HashSet<>();
  private final Set<Server> prepared = new HashSet<>();
  private final Cache<String, String> outages =
      CacheBuilder.newBuilder().expireAfterWrite(RECONNECT_INTERVAL).build();
  private boolean hasOtherRelease;

  /// @param mayChange false to only inspect, which also works during another command
  public SshPlatform(TopologyFile file, boolean mayChange) throws IOException {
    this.topology = file.topology();
    this.listen = file.settings().listen();
    this.archive = file.resolve(file.settings().release());
    if (!Files.isRegularFile(archive)) {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID, "the release " + archive + " is not a file");
    }
    this.release = MoreFiles.asByteSource(archive).hash(Hashing.sha256()).toString();
    this.releasePlatform = ReleaseArchive.platform(archive);
    this.environment =
        file.settings().environment().entrySet().stream()
            .map(variable ->
                "export " + variable.getKey() + "=" + SshHosts.quote(variable.getValue()) + "\n")
            .sorted()
            .collect(joining());
    topology.servers().forEach(server -> knownHosts.add(server.address().host()));
    this.hosts = new SshHosts(file, mayChange);
  }

  /// Whether an inspection has found a wanted server with another release than the file's.
  public boolean hasOtherRelease() {
    return hasOtherRelease;
  }

  /// Throws [CairnException] if an inspection has found a wanted server's host that cannot run the
  /// file's release.
  public void checkHostPlatforms() {
    for (var server : topology.servers()) {
      var host = server.address().host();
      var platform = hostPlatforms.get(host);
      if (releasePlatform != null && platform != null && !platform.equals(releasePlatform)) {
        throw new CairnException(
            ErrorCode.CONFIG_INVALID,
            "the release %s is for %s, but the host %s is %s; use the portable release, or one for that platform"
                .formatted(archive, releasePlatform, host, platform));
      }
    }
  }

  @Override
  public List<Instance> inspect(ClusterState cluster) {
    cluster.servers().forEach(server -> knownHosts.add(server.address().host()));
    cluster.tombstones().forEach(address -> knownHosts.add(address.host()));
    // A host that has two names reports its servers twice.
    return knownHosts.stream().flatMap(host -> inspect(host, cluster)).distinct().toList();
  }

  private Stream<Instance> inspect(String host, ClusterState cluster) {
    var wanted =
        topology.servers().stream().filter(server -> server.address().host().equals(host)).toList();
    if (outages.getIfPresent(host) == null) {
      try {
        var lines = hosts.run(host, "inspect").lines().toList();
        lines.stream()
            .filter(line -> line.startsWith(PLATFORM_PREFIX))
            .forEach(line -> hostPlatforms.put(host, line.substring(PLATFORM_PREFIX.length())));
        return lines.stream()
            .filter(line -> line.startsWith("server\t"))
            .map(this::parse)
            .filter(instance -> !wanted.isEmpty() || isOwn(instance, cluster));
      } catch (CairnException e) {
        if (e.code() != ErrorCode.CONFIG_INVALID) {
          outages.put(host, ErrorLine.of(e));
        } else if (wanted.isEmpty()) {
          return Stream.empty();
        } else {
          throw e;
        }
      }
    }
    // A dead server that the file no longer lists is removed. One that serves may belong to someone
    // else.
    var dead =
        cluster.servers().stream()
            .filter(server ->
                server.address().host().equals(host)
                    && !server.problem().isEmpty()
                    && wanted.stream().noneMatch(own -> own.key().equals(server.key())))
            .map(server -> new Server(server.kind(), server.key(), server.address(), 0, "", ""));
    return Stream.concat(wanted.stream(), dead)
        .map(server -> Instance.unreachable(server, String.valueOf(outages.getIfPresent(host))));
  }

  /// Whether a server on a host that the file does not list belongs to this cluster. Another
  /// cluster may be using that host.
  ///
  /// The server must have this cluster's CA, and PD must have listed it during this command or have
  /// a tombstone at its address. Without TLS there is no CA, and the other cluster's store may have
  /// the tombstone's address. The store must then also be failing, because a removed store cannot
  /// start.
  private boolean isOwn(Instance instance, ClusterState cluster) {
    var server = instance.server();
    if (cluster.find(server).isPresent()) {
      seenRegistered.add(server);
    }
    return server.authority().equals(topology.servers().getFirst().authority())
        && (seenRegistered.contains(server)
            || (cluster.tombstones().contains(server.address())
                && (!server.authority().isEmpty() || instance.state() == Instance.State.FAILING)));
  }

  private Instance parse(String line) {
    var fields = line.split("\t", 8);
    var server = Server.decode(fields[1]);
    boolean isWanted = topology.settings().containsKey(server);
    hasOtherRelease |= isWanted && !fields[3].equals(release);
    return new Instance(
        server,
        Instance.State.valueOf(fields[2]),
        isWanted && !fields[4].equals(revision(server)),
        isWanted && !fields[5].equals(Topology.digest(files(server).toString())),
        !fields[6].isEmpty(),
        fields[7].replaceAll("\\p{Cc}", " "));
  }

  @Override
  public void prepare(Server server) {
    if (prepared.contains(server)) {
      return;
    }
    if (run(server, "has-release", release).lines().noneMatch("yes"::equals)) {
      try (var in = Files.newInputStream(archive)) {
        hosts.run(server.address().host(), in, "install", release);
      } catch (IOException e) {
        throw new UncheckedIOException("cannot read " + archive, e);
      }
    }
    var revision = revision(server);
    write(server, "../../control", hosts.script());
    distribute(server);
    write(server, revision + "/config.toml", config(server));
    write(server, revision + "/environment", environment);
    write(server, revision + "/release", release);
    run(server, "check", server.name(), revision, server.isPd() ? "pd" : "store");
    prepared.add(server);
  }

  @Override
  public void start(Server server, String bootstrap) {
    if (topology.settings().containsKey(server)) {
      prepare(server);
      if (!bootstrap.isEmpty()) {
        write(server, "pd-flag", bootstrap);
      }
      write(server, "revision", revision(server));
      write(server, "identity", server.encode());
    }
    run(server, "start", server.name());
  }

  @Override
  public void stop(Server server) {
    run(server, "stop", server.name());
  }

  @Override
  public Map<String, String> location(Server server) {
    return Map.of("host", server.address().host());
  }

  @Override
  public void distribute(Server server) {
    var files = files(server);
    write(server, "files", "");
    files.forEach((name, text) -> write(server, name, text));
    write(server, "files", Topology.digest(files.toString()));
  }

  @Override
  public void setEvicting(Server server, boolean isEvicting) {
    write(server, "evicting", isEvicting ? "yes" : "");
  }

  @Override
  public void retire(Server server) {
    run(server, "retire", server.name());
  }

  private SortedMap<String, String> files(Server server) {
    var files = new TreeMap<String, String>();
    topology.credentials(server).forEach((name, text) -> files.put("tls/" + name, text));
    if (!server.isPd()) {
      files.put("pd-flag", "--pd=" + String.join(",", topology.pdAddresses()));
    }
    return files;
  }

  private String config(Server server) {
    return topology.config(server, listen.isEmpty() ? server.address().host() : listen);
  }

  private String revision(Server server) {
    return "revisions/" + Topology.digest(release + environment + config(server));
  }

  private void write(Server server, String file, String text) {
    byte[] bytes = text.getBytes(UTF_8);
    hosts.run(
        server.address().host(),
        new ByteArrayInputStream(bytes),
        "write",
        "servers/" + server.name() + "/" + file,
        "" + bytes.length);
  }

  private String run(Server server, String... arguments) {
    return hosts.run(server.address().host(), arguments);
  }

  @Override
  public void close() {
    hosts.close();
  }
}
