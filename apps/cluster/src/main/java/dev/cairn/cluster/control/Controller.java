package dev.cairn.cluster.control;

import static java.util.stream.Collectors.joining;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.cairn.backup.cluster.BackupScheduleClient;
import dev.cairn.backup.cluster.BackupScheduleClient.State;
import dev.cairn.backup.cluster.ClusterLogFlush;
import dev.cairn.backup.cluster.LogTaskAdmin;
import dev.cairn.backup.schedule.BackupSchedule;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.cluster.plan.ClusterState;
import dev.cairn.cluster.plan.Goal;
import dev.cairn.cluster.plan.Observation;
import dev.cairn.cluster.plan.Registration;
import dev.cairn.cluster.plan.Server;
import dev.cairn.cluster.plan.Step;
import dev.cairn.net.http.JsonHttpClient;
import dev.cairn.rpc.placement.AccessTokens;
import dev.cairn.rpc.placement.HttpServerList;
import dev.cairn.rpc.tls.Tls;
import dev.cairn.tools.io.ErrorLine;
import dev.cairn.tools.io.PdHttpClient;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Observes one cluster and executes steps. Only one may change a cluster at a time. Not
/// thread-safe; methods block.
public final class Controller implements AutoCloseable {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Duration FLUSH_TIMEOUT = Duration.ofMinutes(1);

  private final Topology topology;
  private final Platform platform;
  private final Tls tls;
  private final JsonHttpClient http;
  private final PdHttpClient pd;
  private final ClusterReader reader;
  private @Nullable ClusterConnection connection;

  public Controller(Topology topology, Platform platform) {
    this.topology = topology;
    this.platform = platform;
    this.tls = Tls.once(topology.adminTls());
    this.http = new JsonHttpClient(CONNECT_TIMEOUT, TIMEOUT, tls);
    this.pd = new PdHttpClient(topology.pdAddresses(), http);
    this.reader = new ClusterReader(pd, http);
  }

  public Observation observe() {
    var cluster = readCluster();
    var instances = platform.inspect(cluster);
    try {
      boolean hasSettings = cluster.isKnown() && !new ReleaseCheck(pd).isLeaderTooOld();
      var settings = hasSettings ? differences(cluster) : List.<Setting>of();
      return new Observation(
          topology.servers(), instances, cluster, settings.stream().map(Setting::step).toList());
    } catch (CairnException e) {
      if (e.code() == ErrorCode.CONFIG_INVALID) {
        throw e;
      }
      return new Observation(
          topology.servers(), instances, ClusterState.unknown(ErrorLine.of(e)), List.of());
    }
  }

  /// Compares the topology with the existing data and settings. Call it before the first step.
  /// While PD is down, it finds nothing about existing backups.
  ///
  /// @param seen the latest observation
  public List<Finding> review(Observation seen) {
    var tooOld = new ReleaseCheck(pd).refusal(seen.cluster());
    if (tooOld.isPresent()) {
      return List.of(new Finding(Finding.Kind.REFUSAL, null, "release", tooOld.get()));
    }
    var settings = ServerSettings.read(topology, platform, seen);
    var findings = new ArrayList<>(new DataLayoutCheck(settings, seen).run());
    findings.addAll(new Locations(topology, platform::location, pd).refusals(settings, seen));
    findings.addAll(new RetentionCheck(settings, seen).run());
    if (seen.cluster().isKnown()) {
      new ScheduleSetting(topology.backup(), schedules()).review().ifPresent(findings::add);
    }
    plaintextRefusal(settings, seen)
        .ifPresent(text -> findings.add(Finding.ofBackup(Finding.Kind.REFUSAL, text)));
    return findings;
  }

  private Optional<String> plaintextRefusal(ServerSettings settings, Observation seen) {
    var stores = seen.wanted().stream().filter(Server::isStore).toList();
    var refusing = stores.stream().filter(settings::willRefusePlaintext).toList();
    if (refusing.isEmpty()) {
      return Optional.empty();
    }
    var wanted = topology.backup().isEmpty() ? null : BackupSchedule.parse(topology.backup());
    if (!seen.cluster().isKnown()) {
      boolean isNew = stores.stream().noneMatch(settings::hasData);
      return new PlaintextBackupCheck(isNew ? wanted : null, null, null).refusal(false);
    }
    var log = new LogTaskAdmin(connection().pd()).status();
    var check =
        new PlaintextBackupCheck(
            schedules().compare(wanted).state() == State.EQUAL ? null : wanted,
            schedules().current(),
            log.hasTask() && log.getTask().getKeyFile().isEmpty()
                ? log.getTask().getStorageUrl()
                : null);
    return check.refusal(
        platform.hasOtherRelease() || refusing.stream().anyMatch(settings::allowedPlaintext));
  }

  /// See [ClusterLogFlush#beforeShutdown].
  public Optional<String> flushLog() {
    return ClusterLogFlush.beforeShutdown(connection(), SystemEnv.create().clock());
  }

  private BackupScheduleClient schedules() {
    return new BackupScheduleClient(connection(), SystemEnv.create().clock());
  }

  public AccessTokens tokens() {
    return new AccessTokens(connection().pd());
  }

  private ClusterState readCluster() {
    var cluster = reader.read();
    try {
      return cluster.isKnown() && tls.isOn()
          ? reader.withHttpServers(cluster, httpServers())
          : cluster;
    } catch (CairnException e) {
      return ClusterState.unknown(ErrorLine.of(e));
    }
  }

  private HttpServerList httpServers() {
    return new HttpServerList(connection().pd());
  }

  /// Asks the servers with the administrator's certificate as it was when this was created.
  public LoadedKeys loadedKeys() {
    return new LoadedKeys(topology, pd, http);
  }

  private List<Setting> differences(ClusterState cluster) {
    var differences =
        new ArrayList<>(new Locations(topology, platform::location, pd).differences(cluster));

    new ScheduleSetting(topology.backup(), schedules()).difference().ifPresent(differences::add);
    new LeaderZoneSetting(topology.leaderZone(), pd).difference().ifPresent(differences::add);
    return differences;
  }

  private ClusterConnection connection() {
    if (connection == null) {
      connection = ClusterConnection.connect(topology.pdAddresses(), TIMEOUT, 1, tls);
    }
    return connection;
  }

  /// Whether any process accepts connections at the server's address.
  public boolean isListening(Server server) {
    try (var socket = new Socket()) {
      var address = server.address();
      socket.connect(
          new InetSocketAddress(address.host(), address.port()), (int) CONNECT_TIMEOUT.toMillis());
      return true;
    } catch (IOException _) {
      return false;
    }
  }

  /// The number of Regions that have no quorum without the stores of these ids.
  public int regionsNeeding(Set<String> stores) {
    return reader.regionsNeeding(stores);
  }

  /// Executes the step that `goal` chose for `seen`. Throws [CairnException]; trying again can help
  /// unless its code is CONFIG_INVALID.
  public void execute(Step step, Observation seen, Goal goal) {
    switch (step) {
      case Step.Act act -> act(act, seen, goal);
      case Step.SetEdgeReplicas(var count) -> setEdgeReplicas(count);
      case Step.ListHttpServer(var server) ->
          httpServers().add(server.address(), server.secondAddress());
      case Step.UnlistHttpServer(var address, var mayReturn) ->
          httpServers().remove(address, mayReturn);
      case Step.Configure _ ->
          differences(seen.cluster()).stream()
              .filter(setting -> setting.step().equals(step))
              .forEach(setting -> setting.change().run());
      case Step.Blocked(var reason) -> throw new CairnException(ErrorCode.CONFIG_INVALID, reason);
      case Step.Wait _, Step.Done _ -> {}
    }
  }

  private void act(Step.Act step, Observation seen, Goal goal) {
    var cluster = seen.cluster();
    var server = step.server();
    var id = cluster.find(server).map(Registration::id).orElse("");
    switch (step.action()) {
      case BOOTSTRAP_PD ->
          platform.start(
              server,
              topology.servers().stream()
                  .filter(Server::isPd)
                  .map(member -> member.name() + "=" + topology.url(member.secondAddress()))
                  .collect(joining(",", "--initial-cluster=", "")));
      case JOIN ->
          platform.start(
              server,
              cluster.servers().stream()
                  .filter(member -> member.kind() == Server.Kind.PD)
                  .map(member -> topology.url(member.address()))
                  .collect(joining(",", "--join=", "")));
      case START -> platform.start(server, "");
      case DISTRIBUTE -> platform.distribute(server);
      case MOVE_LEADERS -> moveLeaders(server, id);
      case STOP -> stop(step, goal, platform::stop);
      case STOP_FOR_MAINTENANCE -> stop(step, goal, platform::stopForMaintenance);
      case STOP_FAILING -> platform.stop(server);
      case ALLOW_LEADERS -> allowLeaders(server, seen);
      case REMOVE -> pd.send("DELETE", (server.isPd() ? "/members/id/" : "/store/") + id, null);
      case CANCEL_REMOVAL -> pd.send("POST", "/store/" + id + "/state?state=Up", null);
      case RETIRE -> platform.retire(server);
    }
  }

  private void moveLeaders(Server server, String id) {
    platform.prepare(server);
    if (server.isPd()) {
      pd.send("POST", "/leader/resign", null);
      return;
    }
    platform.setEvicting(server, true);
    pd.send(
        "POST",
        "/schedulers",
        JsonNodeFactory.instance
            .objectNode()
            .put("name", ClusterReader.EVICTION)
            .put("store_id", Long.parseLong(id)));
  }

  private void allowLeaders(Server server, Observation seen) {
    var store = seen.cluster().find(server).orElseThrow();
    if (store.isEvicted()) {
      pd.send(
          "DELETE", "/scheduler-config/" + ClusterReader.EVICTION + "/delete/" + store.id(), null);
    }
    if (seen.instance(server).isPresent()) {
      platform.setEvicting(server, false);
    }
  }

  private void stop(Step.Act step, Goal goal, Consumer<Server> stop) {
    platform.prepare(step.server());
    if (!step.server().isHttp()) {
      flushLogBackup();
    }
    // Both can take minutes, in which another server may have failed.
    if (goal.next(observe()).equals(step)) {
      stop.accept(step.server());
    }
  }

  /// Waits until a running log backup has all earlier writes.
  public void flushLogBackup() {
    var status = new LogTaskAdmin(connection().pd()).status();
    if (!status.hasTask() || status.getTask().getPaused()) {
      return;
    }
    var flush = ClusterLogFlush.run(connection(), SystemEnv.create().clock(), FLUSH_TIMEOUT);
    if (!flush.complete()) {
      throw new CairnException(
          ErrorCode.REQUEST_FAILED,
          "the log backup did not flush "
              + flush.problems()
              + "; see 'cairn log status', or go on without it after 'cairn log pause'");
    }
  }

  private void setEdgeReplicas(int count) {
    if (count == 0) {
      pd.send("DELETE", "/config/rule/" + ClusterReader.RULE_GROUP + "/learners", null);
      return;
    }
    var rule =
        JsonNodeFactory.instance
            .objectNode()
            .put("group_id", ClusterReader.RULE_GROUP)
            .put("id", "learners")
            .put("start_key", "")
            .put("end_key", "")
            .put("role", "learner")
            .put("count", count);
    rule.putArray("label_constraints")
        .addObject()
        .put("key", Topology.EDGE_LABEL)
        .put("op", "in")
        .putArray("values")
        .add(Topology.EDGE_VALUE);
    pd.send("POST", "/config/rule", rule);
  }

  @Override
  public void close() {
    http.close();
    if (connection != null) {
      connection.close();
    }
  }
}
