package dev.cairn.cluster.ssh;

import static dev.cairn.base.error.InvalidInput.requireValid;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.hash.Hashing;
import com.google.common.io.MoreFiles;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.cluster.control.Encryption;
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
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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

  private static final String ENCRYPTING_PLATFORM = "linux-x86_64";

  private static final String KEPT_PREFIX = "kept\t";

  private final TopologyFile file;
  private final Topology topology;
  private final Path archive;
  private final String release;
  private final @Nullable String releasePlatform;

  private final String environment;
  private final SshHosts hosts;
  private final Set<String> knownHosts = new TreeSet<>();
  private final Map<String, String> hostPlatforms = new HashMap<>();
  private final Map<Server, InstalledKeys> installedKeys = new HashMap<>();
  private final Map<Server, InstalledSettings> installedSettings = new HashMap<>();
  private final Set<Server> seenRegistered = new HashSet<>();
  private final Set<Server> prepared = new HashSet<>();
  private final Set<String> hostsWithScript = new HashSet<>();
  private final Set<String> hostsOfDestroyed = new HashSet<>();
  private final Cache<String, String> outages =
      CacheBuilder.newBuilder().expireAfterWrite(RECONNECT_INTERVAL).build();
  private boolean hasOtherRelease;
  private boolean hasFileRelease;

  /// @param mayChange false to only inspect, which also works during another command
  public SshPlatform(TopologyFile file, boolean mayChange) throws IOException {
    this(file, mayChange, System.getenv());
  }

  SshPlatform(TopologyFile file, boolean mayChange, Map<String, String> localEnvironment)
      throws IOException {
    this.topology = file.topology();
    this.file = file;
    this.archive = file.resolve(file.settings().release());
    if (!Files.isRegularFile(archive)) {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID,
          file.locate("release") + ": the release " + archive + " is not a file");
    }
    this.release = MoreFiles.asByteSource(archive).hash(Hashing.sha256()).toString();
    this.releasePlatform = ReleaseArchive.platform(archive);
    this.environment =
        file.settings().environment().entrySet().stream()
            .map(variable ->
                "export " + variable.getKey() + "=" + SshHosts.quote(variable.getValue()) + "\n")
            .sorted()
            .collect(joining());
    knownHosts.addAll(file.hosts());
    this.hosts = new SshHosts(file, mayChange, localEnvironment);
  }

  @Override
  public boolean hasOtherRelease() {
    return hasOtherRelease;
  }

  /// Whether an inspection has found a wanted server with the file's release.
  public boolean hasFileRelease() {
    return hasFileRelease;
  }

  /// Throws [CairnException] if an inspection has found a wanted server's host that cannot run the
  /// file's release, or cannot encrypt as the file asks.
  public void checkHostPlatforms() {
    for (var server : topology.servers()) {
      var host = server.address().host();
      var platform = hostPlatforms.get(host);
      if (releasePlatform != null && platform != null && !platform.equals(releasePlatform)) {
        throw new CairnException(
            ErrorCode.CONFIG_INVALID,
            "%s: the release %s is for %s, but the host %s is %s; use the portable release, or one for that platform"
                .formatted(file.locate("release"), archive, releasePlatform, host, platform));
      }
      if (platform != null
          && !platform.equals(ENCRYPTING_PLATFORM)
          && topology.encryptionOf(server).masterKey() != null) {
        throw new CairnException(
            ErrorCode.CONFIG_INVALID,
            "%s: encryption at rest needs %s, but the host %s is %s; use an encrypted file system instead"
                .formatted(file.locate(EncryptionTable.NAME), ENCRYPTING_PLATFORM, host, platform));
      }
    }
  }

  @Override
  public List<Instance> inspect(ClusterState cluster) {
    cluster.servers().forEach(server -> knownHosts.add(server.address().host()));
    cluster.tombstones().forEach(address -> knownHosts.add(address.host()));
    var answers = Tasks.map(knownHosts, this::ask);
    var refusals =
        answers.stream()
            .filter(answer -> !answer.refusal.isEmpty() && file.hosts().contains(answer.host))
            .map(Answer::refusal)
            .collect(joining("; "));
    requireValid(refusals.isEmpty(), refusals);
    // A host that has two names reports its servers twice.
    return answers.stream().flatMap(answer -> instances(answer, cluster)).distinct().toList();
  }

  /// @param outage why the host cannot be reached; empty if it can
  /// @param refusal an error that trying again cannot fix; empty if there is none
  private record Answer(String host, List<String> lines, String outage, String refusal) {}

  /// Thread: one for each host.
  private Answer ask(String host) {
    var outage = outages.getIfPresent(host);
    if (outage != null) {
      return new Answer(host, List.of(), outage, "");
    }
    try {
      return new Answer(host, hosts.read(host, "inspect"), "", "");
    } catch (CairnException e) {
      if (e.code() == ErrorCode.CONFIG_INVALID) {
        return new Answer(host, List.of(), "", ErrorLine.of(e));
      }
      outages.put(host, ErrorLine.of(e));
      return new Answer(host, List.of(), ErrorLine.of(e), "");
    }
  }

  private Stream<Instance> instances(Answer answer, ClusterState cluster) {
    var host = answer.host;
    var wanted = file.serversOn(host);
    if (answer.outage.isEmpty()) {
      answer.lines.stream()
          .filter(line -> line.startsWith(PLATFORM_PREFIX))
          .forEach(line ->
              hostPlatforms.put(host, HostText.escape(line.substring(PLATFORM_PREFIX.length()))));
      return answer.lines.stream()
          .filter(line -> line.startsWith("server\t"))
          .map(line -> parse(line, answer))
          .filter(instance -> !wanted.isEmpty() || isOwn(instance, cluster));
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
        .map(server -> Instance.unreachable(server, answer.outage));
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

  private Instance parse(String line, Answer answer) {
    var fields = line.split("\t", 8);
    var server = Server.decode(fields[1]);
    boolean isWanted = topology.settings().containsKey(server);
    hasOtherRelease |= isWanted && !fields[3].equals(release);
    hasFileRelease |= isWanted && fields[3].equals(release);
    var keys = InstalledKeys.find(server.name(), answer.lines);
    installedKeys.put(server, keys);
    installedSettings.put(server, InstalledSettings.find(server.name(), answer.lines));
    var state = Instance.State.valueOf(fields[2]);
    boolean isCurrent = isWanted && fields[4].startsWith(revision(server));
    return new Instance(
        server,
        state,
        isWanted && !isCurrent,
        isWanted
            && (topology.needsCredentials(server)
                || (isCurrent && !keys.keyFiles().containsAll(masterKeyFiles(server).keySet()))
                || !fields[5].equals(Topology.digest(files(server).toString()))),
        !fields[6].isEmpty(),
        HostText.line(fields[7]));
  }

  @Override
  public void prepare(Server server) {
    if (prepared.contains(server)) {
      return;
    }
    if (!run(server, "has-release", release).contains("yes")) {
      try (var in = Files.newInputStream(archive)) {
        hosts.run(server.address().host(), in, "install", release);
      } catch (IOException e) {
        throw new UncheckedIOException("cannot read " + archive, e);
      }
    }
    var revision = revision(server);
    installScript(server);
    distribute(server);
    write(server, revision + "/config.toml", file.config(server));
    write(server, revision + "/environment", environment);
    write(server, revision + "/release", release);
    run(server, "check", server.name(), revision, server.command());
    prepared.add(server);
  }

  @Override
  public void start(Server server, String bootstrap) {
    if (topology.settings().containsKey(server)) {
      prepare(server);
      if (!bootstrap.isEmpty()) {
        write(server, "pd-flag", bootstrap);
      }
      var encryption = topology.encryptionOf(server);
      writeKeys(server, encryption.files());
      run(server, "add-master-key", server.name(), InstalledKeys.word(encryption.masterKeyId()));
      write(server, "revision", revision(server));
      write(server, "identity", server.encode());
    }
    installScript(server);
    run(server, "start", server.name(), supervision());
  }

  /// A unit runs the installed script, which must therefore be this one.
  private void installScript(Server server) {
    if (!hostsWithScript.contains(server.address().host())) {
      write(server, "../../control", hosts.script());
      hostsWithScript.add(server.address().host());
    }
  }

  private String supervision() {
    return file.settings().systemd() ? "systemd" : "script";
  }

  @Override
  public void stop(Server server) {
    run(server, "stop", server.name());
  }

  @Override
  public Map<String, String> location(Server server) {
    var host = server.address().host();
    var zone = file.zone(server);
    return zone.isEmpty() ? Map.of("host", host) : Map.of("host", host, "zone", zone);
  }

  @Override
  public void stopForMaintenance(Server server) {
    run(server, "stop-for-maintenance", server.name());
  }

  @Override
  public void distribute(Server server) {
    var files = files(server);
    write(server, "files", "");
    files.forEach((name, text) -> write(server, name.replace("tls/", "tls.staged/"), text));
    if (topology.certificates() != null) {
      run(server, "commit-tls", server.name());
    }
    writeKeys(server, masterKeyFiles(server));
    write(server, "files", Topology.digest(files.toString()));
  }

  private void writeKeys(Server server, Map<String, String> files) {
    files.forEach((name, text) -> write(server, Encryption.KEY_DIRECTORY + "/" + name, text));
  }

  /// At most one file.
  private Map<String, String> masterKeyFiles(Server server) {
    return topology.encryptionOf(server).withoutPreviousKey().files();
  }

  @Override
  public Optional<String> installedConfig(Server server) {
    return Optional.of(installedSettings(server).config()).filter(text -> !text.isEmpty());
  }

  InstalledSettings installedSettings(Server server) {
    return installedSettings.getOrDefault(server, InstalledSettings.NONE);
  }

  /// As of the last inspection.
  InstalledKeys installedKeys(Server server) {
    return installedKeys.getOrDefault(server, InstalledKeys.NONE);
  }

  /// The line for a plan, if the master key changes.
  public Optional<String> encryptionChange() {
    var id = topology.encryption().masterKeyId();
    if (serversWithOtherKeys().isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        id.isEmpty()
            ? "decrypt all data, and delete the master keys from the hosts"
            : "protect all data with the master key "
                + id
                + ", and delete other master keys from the hosts");
  }

  /// Call it only once every server has reported the topology's master key.
  public void dropPreviousMasterKeys() {
    var id = InstalledKeys.word(topology.encryption().masterKeyId());
    for (var server : serversWithOtherKeys()) {
      var kept = masterKeyFiles(server).keySet().stream().findAny().orElse("");
      run(server, "keep-master-key", server.name(), id, kept);
    }
  }

  private List<Server> serversWithOtherKeys() {
    var ids = List.of(topology.encryption().masterKeyId());
    return topology.servers().stream()
        .filter(server -> !server.isHttp() && installedKeys.containsKey(server))
        .filter(server ->
            !installedKeys(server).masterKeyIds().equals(ids)
                || !masterKeyFiles(server).keySet().containsAll(installedKeys(server).keyFiles()))
        .toList();
  }

  @Override
  public void setEvicting(Server server, boolean isEvicting) {
    write(server, "evicting", isEvicting ? "yes" : "");
  }

  @Override
  public void retire(Server server) {
    boolean isWanted = topology.settings().containsKey(server);
    prepared.remove(server);
    run(server, "retire", server.name(), isWanted ? "replaced" : "removed");
  }

  /// Deletes a stopped server with its data. A data directory that is not provably the server's
  /// stays, and the result then says so.
  public Optional<String> destroy(Server server) {
    var host = server.address().host();
    prepared.remove(server);
    hostsOfDestroyed.add(host);
    return run(server, "destroy", server.name(), server.encode()).stream()
        .filter(line -> line.startsWith(KEPT_PREFIX))
        .map(line ->
            "%s on %s was not deleted, because %s"
                .formatted(
                    server.dataDir(), host, HostText.escape(line.substring(KEPT_PREFIX.length()))))
        .findAny();
  }

  /// Deletes the releases, the removed servers and the units on the file's hosts and on those of
  /// destroyed servers. Returns whether any host had such files. Throws [CairnException] if a host
  /// still has a server.
  public boolean destroyHostsExcept(Set<String> skipped) {
    var all = new TreeSet<>(hostsOfDestroyed);
    all.addAll(file.hosts());
    all.removeAll(skipped);
    hostsWithScript.clear();
    return all.stream()
        .flatMap(host -> hosts.read(host, "destroy-host").stream())
        .toList()
        .contains("deleted");
  }

  TopologyFile file() {
    return file;
  }

  Path archive() {
    return archive;
  }

  /// Throws [CairnException] if the host cannot be reached. Threads may survey different hosts.
  HostSurvey survey(String host) {
    var outage = outages.getIfPresent(host);
    if (outage != null) {
      throw new CairnException(ErrorCode.REQUEST_FAILED, outage);
    }
    var servers = file.serversOn(host);
    var arguments = new ArrayList<>(List.of(supervision(), release));
    arguments.add(servers.stream().map(file::listenHost).distinct().collect(joining(" ")));
    arguments.add(file.settings().directory());
    servers.forEach(server -> arguments.add(file.dataDirectory(server)));
    var sent = Instant.now();
    var lines = hosts.survey(host, environment, arguments);
    return HostSurvey.parse(host, lines, sent, Instant.now());
  }

  private SortedMap<String, String> files(Server server) {
    var files = new TreeMap<String, String>();
    topology.credentials(server).forEach((name, text) -> files.put("tls/" + name, text));
    if (!server.isPd()) {
      files.put("pd-flag", "--pd=" + String.join(",", topology.pdAddresses()));
    }
    return files;
  }

  /// A previous master key only adds a suffix, so that taking it out of the file restarts no
  /// server.
  private String revision(Server server) {
    var encryption = topology.encryptionOf(server);
    var config =
        topology
            .withEncryption(encryption.withoutPreviousKey())
            .config(server, file.listenHost(server));
    return "revisions/"
        + Topology.digest(release + environment + config)
        + (encryption.previousKey() == null ? "" : "-" + Topology.digest(file.config(server)));
  }

  private void write(Server server, String path, String text) {
    byte[] bytes = text.getBytes(UTF_8);
    hosts.run(
        server.address().host(),
        new ByteArrayInputStream(bytes),
        "write",
        "servers/" + server.name() + "/" + path,
        "" + bytes.length);
  }

  private List<String> run(Server server, String... arguments) {
    return hosts.run(server.address().host(), arguments);
  }

  @Override
  public void close() {
    hosts.close();
  }
}
