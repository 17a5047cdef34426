package dev.cairn.it.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.cairn.client.CairnClientBuilder;
import dev.cairn.client.error.UnavailableException;
import dev.cairn.client.error.UndeterminedException;
import dev.cairn.it.cluster.ExternalProgram;
import dev.cairn.it.cluster.GoExamples;
import dev.cairn.it.cluster.Member;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.rpc.tls.TlsConfig;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Runs the commands of `docs/operate/deployment.md`, from the certificates to the failover. Only
/// their addresses, directories and timeouts are changed.
final class DocumentedStartIT {
  @RegisterExtension static final NetworkExtension HOSTS = new NetworkExtension();

  private static final Path PAGE = Path.of("../../docs/operate/deployment.md");
  private static final Pattern DOCUMENTED_ADDRESS = Pattern.compile("10\\.0\\.1\\.(\\d)");
  private static final Pattern SHELL_BLOCK = Pattern.compile("(?s)```sh\n(.*?)```");

  private final Network network = HOSTS.network();
  private final List<Host> nodes =
      List.of(network.addHost("node1"), network.addHost("node2"), network.addHost("node3"));
  private final Host workstation = network.addHost("workstation");

  @AutoClose
  private final RealCluster cluster = new RealCluster(new HostPlacement(network), files("ops"));

  private int commandsRun;

  @Test
  void clientGoCommitsWhileTheHostOfALeaderIsCutOff() throws IOException {
    GoExamples.build("./bank", network.home());
    runAll(block("cairn cert"));
    shell(workstation, block("umask"));
    runAll(block("cairn context"));
    var tls = cluster.caller().tls().forHttp();
    addDocumentedServers();
    cluster.start();
    cluster.awaitReady();
    assertThat(runAll(block("cairn ctl store")).getFirst())
        .contains(cluster.stores().stream().map(Member::address).toList());

    try (var bank = startBank();
        var http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).sslContext(tls).build()) {
      GoExamples.awaitTransfers(bank);
      assertThatABurstHasTrueOutcomes();
      network.isolate(network.hostOf(regionLeader()));
      GoExamples.awaitTransfers(bank);
      assertThat(runAll(block("cairn txn get")).getFirst().lines()).contains("hello");
      network.heal();
      // The next fault cuts off a store too, so this one must be back first.
      cluster.awaitReady();
      var forwarded = isolatePdLeaderDuringARequest(http);
      GoExamples.awaitTransfers(bank);
      assertThat(forwarded).as("the follower's response").succeedsWithin(RealCluster.DEADLINE);
      network.heal();
      GoExamples.stopAndAudit(bank, appClient());
    }
    cluster.awaitReady();
    RealCluster.awaiting("equal replicas")
        .untilAsserted(() -> runAll(block("cairn ctl region --check")));
  }

  private CairnClientBuilder appClient() {
    return cluster
        .cairnClient()
        .tls(Path.of(cert("ca.pem")), Path.of(cert("app.pem")), Path.of(cert("app.key")));
  }

  /// Starts more puts at once than new servers are likely to finish within their timeout.
  private void assertThatABurstHasTrueOutcomes() {
    try (var reader = appClient().connect();
        var writer = appClient().timeout(Duration.ofSeconds(1)).connect()) {
      var puts = new HashMap<String, CompletableFuture<?>>();
      for (int i = 0; i < 10_000; i++) {
        puts.put("burst/" + i, writer.raw().async().put("burst/" + i, "v"));
      }
      RealCluster.awaiting("the end of the burst")
          .until(() -> puts.values().stream().allMatch(CompletableFuture::isDone));
      var stored = reader.raw().batchGet(puts.keySet().toArray(String[]::new));
      puts.forEach((key, put) -> {
        if (!put.isCompletedExceptionally()) {
          assertThat(stored.get(key)).as(key).isEqualTo("v");
        } else if (!(put.exceptionNow() instanceof UndeterminedException)) {
          assertThat(put.exceptionNow()).isInstanceOf(UnavailableException.class);
          assertThat(stored.get(key)).as(key).isNull();
        }
      });
    }
  }

  private ExternalProgram startBank() {
    return workstation.start(
        file("bank"),
        "-pd=" + cluster.awaitPdLeader().address(),
        "-duration=1h",
        GoExamples.BANK_PAUSE,
        "-ca=" + cert("ca.pem"),
        "-cert=" + cert("app.pem"),
        "-key=" + cert("app.key"));
  }

  /// Returns the response to a request that a follower forwards on its open connection to the
  /// leader, which has just fallen silent.
  private CompletableFuture<?> isolatePdLeaderDuringARequest(HttpClient http) {
    var leader = cluster.awaitPdLeader();
    var follower =
        cluster.pds().stream().filter(pd -> !pd.equals(leader)).findFirst().orElseThrow();
    var request =
        HttpRequest.newBuilder(URI.create("https://" + follower.address() + "/pd/api/v1/stores"))
            .timeout(RealCluster.DEADLINE)
            .build();
    http.sendAsync(request, BodyHandlers.discarding()).join();
    network.isolate(network.hostOf(leader));
    return http.sendAsync(request, BodyHandlers.discarding());
  }

  private void addDocumentedServers() throws IOException {
    var starts = block("cairn pd").lines().toList();
    for (var node : nodes) {
      shell(node, block("cat >"));
      var pd = node.cairn(node.name(), arguments(node, starts.getFirst()));
      var store = node.cairn(node.name() + "-store", arguments(node, starts.getLast()));
      var at = node.ipv4() + ":";
      var dir = network.home().resolve(node.name());
      cluster.add(
          new Member(
              pd, at + 2379, at + 2379, at + 2379, at + 2380, dir.resolve("pd"), cluster.caller()));
      cluster.add(
          new Member(
              store,
              at + 20160,
              at + 20160,
              at + 20180,
              at + 20160,
              dir.resolve("store"),
              cluster.caller()));
    }
  }

  /// Runs `cairn` commands, which must succeed, on the workstation and returns their outputs.
  private List<String> runAll(String commands) throws IOException {
    var outputs = new ArrayList<String>();
    for (var line : commands.replace("\\\n", "").lines().toList()) {
      var arguments = arguments(workstation, withLongTimeout(line));
      var process = workstation.cairn("command-" + ++commandsRun, arguments);
      process.launchWith(workstation.inDirectory(network.home()));
      process.addEnvironment(Map.of("CAIRN_CONTEXT", file("context")));
      process.start();
      assertThat(process.awaitExit(RealCluster.DEADLINE)).as(process.output()).isZero();
      outputs.add(process.output());
    }
    return outputs;
  }

  /// The default timeout is too short for a busy machine.
  private static String withLongTimeout(String line) {
    return line.startsWith("cairn cert") || line.contains("--timeout")
        ? line
        : line + " --timeout 60";
  }

  /// The arguments of the script's one `cairn` command, as the shell expands them.
  private List<String> arguments(Host host, String script) {
    return shell(host, "cairn() { printf '%s\\n' \"$@\"; }\n" + script).lines().toList();
  }

  /// Runs a script of the page. The directory that the page would copy to a host stands in for that
  /// host's directories.
  private String shell(Host host, String script) {
    var local =
        DOCUMENTED_ADDRESS
            .matcher(script)
            .replaceAll(found -> nodes.get(Integer.parseInt(found.group(1)) - 1).ipv4())
            .replace("/etc/cairn", file(host.name()))
            .replace("/var/lib/cairn", file(host.name()));
    var setup = "cd '%s'; NAME=%s IP=%s\n".formatted(network.home(), host.name(), host.ipv4());
    try (var bash = host.start("bash", "-euo", "pipefail", "-c", setup + local)) {
      return bash.awaitSuccess(RealCluster.DEADLINE);
    }
  }

  /// The page's first shell block that has a line with this start.
  private static String block(String start) throws IOException {
    return SHELL_BLOCK
        .matcher(Files.readString(PAGE))
        .results()
        .map(found -> found.group(1))
        .filter(block -> block.lines().anyMatch(line -> line.startsWith(start)))
        .findFirst()
        .orElseThrow(() -> new AssertionError(PAGE + " has no command '" + start + "'"));
  }

  private String file(String name) {
    return network.home().resolve(name).toString();
  }

  private TlsConfig files(String name) {
    return new TlsConfig(cert("ca.pem"), cert(name + ".pem"), cert(name + ".key"), List.of());
  }

  private String cert(String name) {
    return file("certs/" + name);
  }

  private Member regionLeader() {
    var pd = cluster.pdView();
    return cluster.storeAt(
        RealCluster.awaiting("a Region leader")
            .until(
                () -> pd.storeAddress(pd.region(ByteString.EMPTY).getLeader().getStoreId()),
                address -> !address.isEmpty()));
  }
}
