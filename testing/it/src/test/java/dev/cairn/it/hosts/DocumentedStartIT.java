package dev.cairn.it.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.it.cluster.GoExamples;
import dev.cairn.it.cluster.Member;
import dev.cairn.it.cluster.RealCluster;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Runs the commands under "Several hosts" in `docs/operate/operations.md`. Only their addresses
/// and data directories are replaced.
final class DocumentedStartIT {
  @RegisterExtension static final NetworkExtension HOSTS = new NetworkExtension();

  private static final Pattern DOCUMENTED_ADDRESS = Pattern.compile("10\\.0\\.1\\.\\d+");

  private final Network network = HOSTS.network();
  private final Map<String, Host> byDocumentedAddress = new HashMap<>();
  private final Map<Member, Host> hosts = new HashMap<>();

  @Test
  void clientGoCommitsWhileTheHostOfALeaderIsCutOff() throws IOException {
    GoExamples.build("./bank", network.home());
    var cluster = documentedCluster();
    cluster.start();
    var client = network.addHost("client");
    var listing = client.cairn("ctl", command("ctl", client));
    listing.start();
    assertThat(listing.awaitExit(RealCluster.DEADLINE)).as(listing.output()).isZero();
    assertThat(listing.output()).contains(cluster.stores().stream().map(Member::address).toList());

    var program = network.home().resolve("bank").toString();
    try (var bank = client.start(program, "-pd", cluster.pdLeader().address(), "-duration", "1h");
        var http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      GoExamples.awaitTransfers(bank);
      network.isolate(cluster.host(regionLeader(cluster)));
      GoExamples.awaitTransfers(bank);
      network.heal();
      var forwarded = isolatePdLeaderDuringARequest(cluster, http);
      GoExamples.awaitTransfers(bank);
      assertThat(forwarded).as("the follower's response").succeedsWithin(RealCluster.DEADLINE);
      network.heal();
      GoExamples.stopAndAudit(bank, cluster.pdAddresses());
    }
    cluster.members().forEach(cluster::awaitReady);
  }

  /// Returns the response to a request that a follower forwards on its open connection to the
  /// leader, which has just fallen silent.
  private CompletableFuture<?> isolatePdLeaderDuringARequest(HostCluster cluster, HttpClient http) {
    var leader = cluster.pdLeader();
    var follower =
        cluster.pds().stream().filter(pd -> !pd.equals(leader)).findFirst().orElseThrow();
    var request =
        HttpRequest.newBuilder(URI.create("http://" + follower.address() + "/pd/api/v1/stores"))
            .timeout(RealCluster.DEADLINE)
            .build();
    http.sendAsync(request, BodyHandlers.discarding()).join();
    network.isolate(cluster.host(leader));
    return http.sendAsync(request, BodyHandlers.discarding());
  }

  private HostCluster documentedCluster() throws IOException {
    for (int i = 1; i <= 3; i++) {
      byDocumentedAddress.put("10.0.1." + i, network.addHost("pd" + i));
      byDocumentedAddress.put("10.0.1.1" + i, network.addHost("store" + i));
    }
    var pds = new ArrayList<Member>();
    var stores = new ArrayList<Member>();
    for (int i = 1; i <= 3; i++) {
      pds.add(member("pd", host("10.0.1." + i), 2379, 2379, 2380));
      stores.add(member("store", host("10.0.1.1" + i), 20160, 20180, 20160));
    }
    return new HostCluster(pds, stores, hosts, null);
  }

  private Host host(String documentedAddress) {
    return Objects.requireNonNull(byDocumentedAddress.get(documentedAddress), documentedAddress);
  }

  private Member member(String subcommand, Host host, int port, int statusPort, int peerPort)
      throws IOException {
    var process = host.cairn(host.name(), command(subcommand, host));
    var at = host.ipv4() + ":";
    var member = new Member(process, at + port, at + statusPort, at + peerPort, dataDir(host));
    hosts.put(member, host);
    return member;
  }

  private Path dataDir(Host host) {
    return network.home().resolve(host.name());
  }

  /// The arguments of the section's first `cairn SUBCOMMAND`, as a shell on the host expands them.
  private List<String> command(String subcommand, Host host) throws IOException {
    var page = Files.readString(Path.of("../../docs/operate/operations.md")).replace("\\\n", " ");
    var line =
        page.lines()
            .dropWhile(text -> !text.equals("### Several hosts"))
            .filter(text -> text.startsWith("cairn " + subcommand + " "))
            .findFirst()
            .orElseThrow();
    var expanded =
        DOCUMENTED_ADDRESS
            .matcher(line.substring("cairn ".length()))
            .replaceAll(found -> host(found.group()).ipv4())
            .replace("$NAME", host.name())
            .replace("$IP", host.ipv4())
            .replace("/var/lib/cairn/" + subcommand, dataDir(host).toString());
    return List.of(expanded.split(" +"));
  }

  private static Member regionLeader(HostCluster cluster) {
    var address =
        RealCluster.awaiting("a Region leader")
            .until(
                () ->
                    cluster
                        .askPd("/regions")
                        .map(all -> all.at("/regions/0/leader/store_id").asLong())
                        .flatMap(id -> cluster.askPd("/store/" + id))
                        .map(store -> store.at("/store/address").asText())
                        .orElse(""),
                found -> !found.isEmpty());
    return cluster.stores().stream()
        .filter(store -> store.address().equals(address))
        .findFirst()
        .orElseThrow();
  }
}
