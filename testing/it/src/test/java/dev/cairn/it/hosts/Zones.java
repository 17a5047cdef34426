package dev.cairn.it.hosts;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.cairn.it.cluster.ExternalProgram;
import dev.cairn.it.cluster.RealCluster;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/// Divides a [Network] into zones, with a delay, jitter and loss between each pair.
///
/// Each zone is a bridge, and zone 0 has the test JVM. VDE's `wirefilter` joins two bridges through
/// tap devices, which needs no netem. The taps are isolated ports, so no frame crosses two links.
public final class Zones implements AutoCloseable {
  private final Network network;
  private final Namespace bridges;
  private final List<ExternalProgram> programs = new ArrayList<>();

  public Zones(Network network, int count, int lossPercent) {
    for (var program : List.of("vde_switch", "wirefilter")) {
      assumeTrue(ExternalProgram.isInstalled(program), program + " is not installed");
    }
    this.network = network;
    this.bridges = network.bridge();
    for (int zone = 1; zone < count; zone++) {
      bridges.ip(
          "link add bridge%1$d type bridge mcast_snooping 0\nlink set bridge%1$d up\n"
              .formatted(zone));
    }
    bridges.run(
        List.of("nft", "-f", "-"),
        "add rule bridge faults forward oifname \"wire*\" meta l4proto tcp numgen random mod 100 < %d drop\n"
            .formatted(lossPercent));
  }

  /// Joins two zones. Each direction has a jitter of a fifth of its delay.
  public void link(int one, int other, int roundTripMillis) {
    var near = tap(one, other);
    var far = tap(other, one);
    var socket = network.home().resolve(near);
    start("vde_switch", "--hub", "--tap", near, "--sock", socket.toString());
    RealCluster.awaiting("the switch of " + near).until(() -> Files.exists(socket.resolve("ctl")));
    start(
        "wirefilter",
        "-v",
        socket + ":tap://" + far,
        "-d",
        roundTripMillis / 2.0 + "+" + roundTripMillis / 10.0);
  }

  private String tap(int zone, int towards) {
    var name = "wire" + zone + towards;
    bridges.ip(
        """
        tuntap add dev %1$s mode tap
        link set %1$s master bridge%2$d up
        link set %1$s type bridge_slave isolated on
        """
            .formatted(name, zone));
    return name;
  }

  /// Both programs exit when their input ends.
  private void start(String... line) {
    programs.add(ExternalProgram.start(bridges.enter(List.of(line)).toArray(String[]::new)));
  }

  /// Moves a host into a zone.
  public void place(Host host, int zone) {
    bridges.ip("link set %s master bridge%d\n".formatted(host.bridgePort(), zone));
  }

  /// Silently drops all packets of the hosts, until they are placed again.
  public void unplug(List<Host> hosts) {
    bridges.ip(
        hosts.stream()
            .map(host -> "link set " + host.bridgePort() + " nomaster\n")
            .collect(Collectors.joining()));
  }

  @Override
  public void close() {
    programs.forEach(ExternalProgram::close);
  }
}
