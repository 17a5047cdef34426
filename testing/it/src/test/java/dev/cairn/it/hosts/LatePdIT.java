package dev.cairn.it.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.it.cluster.CairnProcess;
import dev.cairn.it.cluster.Caller;
import dev.cairn.it.cluster.Member;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.rpc.tls.TlsConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Servers that start before PD's host exists.
@Tag("soak")
final class LatePdIT {
  @RegisterExtension static final NetworkExtension HOSTS = new NetworkExtension();

  private static final String ALLOW_PLAINTEXT = "--set=security.allow-plaintext=true";
  private static final String PD = "late." + Host.DOMAIN + ":2379";
  private static final int SIGTERM_EXIT = 143;

  private final Network network = HOSTS.network();

  @Test
  void aStoreAndAJoiningMemberWaitUntilPdsNameResolvesAndPdRuns() {
    var joining = network.addHost("joiner");
    var stoppedMember = "http://[" + joining.ipv6() + "]:2389";
    var joiner = pd(joining, "--join", stoppedMember + ",http://" + PD);
    joiner.start();
    var store = store(network.addHost("store"));
    store.process().start();
    awaitLines(store.process(), "store is waiting for PD", 2);
    assertThat(store.process().output())
        .contains(PD, "Unable to resolve host", "--pd")
        .doesNotContain("\tat ");
    assertThat(store.status("/livez")).isEqualTo(200);
    assertThat(store.status("/ready")).isEqualTo(503);
    assertThat(store.process().stop(RealCluster.DEADLINE)).isEqualTo(SIGTERM_EXIT);

    store.process().start();
    awaitLines(store.process(), "store is connecting to PD", 2);
    awaitLines(joiner, "waiting for the PD cluster", 1);
    pd(network.addHost("late")).start();
    RealCluster.awaiting("the store is ready").until(() -> store.status("/ready") == 200);
    awaitLines(joiner, "PD started", 1);
  }

  private CairnProcess pd(Host host, String... more) {
    var line = new ArrayList<>(List.of("pd", "--name", host.name()));
    line.addAll(List.of("--data-dir", network.home().resolve(host.name()).toString()));
    line.addAll(List.of("--client-urls", "http://" + host.dnsName() + ":2379"));
    line.addAll(List.of("--peer-urls", "http://[" + host.ipv6() + "]:2380"));
    line.add(ALLOW_PLAINTEXT);
    line.addAll(List.of(more));
    return host.cairn(host.name(), line);
  }

  private Member store(Host host) {
    var address = host.ipv4() + ":20160";
    var status = host.ipv4() + ":20180";
    var dataDir = network.home().resolve(host.name());
    var line = new ArrayList<>(List.of("store", "--pd", PD, "--data-dir", dataDir.toString()));
    line.addAll(List.of("--addr", address, "--status-addr", status, "--set", "pd.call-timeout=1s"));
    line.add(ALLOW_PLAINTEXT);
    var caller = new Caller(TlsConfig.NONE, () -> List.of(PD), Duration.ofSeconds(60));
    return new Member(
        host.cairn(host.name(), line), address, address, status, address, dataDir, caller);
  }

  private static void awaitLines(CairnProcess process, String text, int count) {
    RealCluster.awaiting(process.name() + " logs '" + text + "'")
        .failFast(process.name() + " has exited", () -> !process.isAlive())
        .until(() -> process.output().lines().filter(line -> line.contains(text)).count() >= count);
  }
}
