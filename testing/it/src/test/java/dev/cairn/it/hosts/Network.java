package dev.cairn.it.hosts;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.cairn.it.cluster.Command;
import dev.cairn.it.cluster.ExternalProgram;
import dev.cairn.it.cluster.Member;
import dev.cairn.it.cluster.Openssl;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/// Hosts on a bridge with no route out, and the faults between them. Thread-safe.
///
/// The bridge and each host have their own network namespace. The machine's own namespace gets one
/// link to the bridge, on a subnet that none of its routes covers, so clients in the test JVM reach
/// the hosts by their addresses.
public final class Network implements AutoCloseable {
  private static final int TEST_JVM = 1;
  private static final int FIRST_HOST = 11;
  private static final int LAST_HOST = 40;
  private static final int HOSTS_FILE_BYTES = 4096;

  /// Only TCP is dropped. If neighbor discovery failed too, the sender would get an error.
  private static final String RULES =
      """
      table bridge faults {
        set dropped { type ifname . ifname; }
        chain forward {
          type filter hook forward priority 0;
          meta l4proto tcp iifname . oifname @dropped drop;
        }
      }
      """;

  /// A bridge and its link stay until this JVM exits. Without the link, a client that outlives its
  /// test would send to the machine's default route.
  private static final List<Namespace> BRIDGES = new CopyOnWriteArrayList<>();

  private final Namespace bridge = new Namespace();
  private final List<Host> hosts = new ArrayList<>();
  private final Path home;
  private final Subnet subnet;
  private final Host testJvm;
  private int nextNumber = FIRST_HOST;

  private Network() throws IOException {
    BRIDGES.add(bridge);
    home = Files.createTempDirectory("cairn-it-hosts-");
    bridge.ip("link add bridge0 type bridge mcast_snooping 0\nlink set bridge0 up\n");
    nft(RULES);
    subnet = linkTestJvm();
    testJvm = new Host("test JVM", subnet, TEST_JVM, null, home);
    attach(testJvm);
    // No name server listens there, so the lookup of an unknown name fails at once.
    Files.writeString(home.resolve("resolv.conf"), "nameserver 127.0.0.1\n");
    writeHostsFile();
  }

  /// Skips the test on a machine that cannot make a network.
  public static void assumeAvailable() {
    for (var program : List.of("ip", "nft", "unshare", "nsenter", "mount")) {
      assumeTrue(ExternalProgram.isInstalled(program), program + " is not installed");
    }
    var attempt = Command.run("unshare --net --mount true");
    assumeTrue(attempt.code() == 0, "network namespaces need root: " + attempt.output());
  }

  /// A network without hosts.
  public static Network create() {
    try {
      return new Network();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// The link's name reserves the subnet against other test JVMs.
  private Subnet linkTestJvm() {
    var refusal = "the machine has routes for all of them";
    for (int i = 0; i < Subnet.COUNT; i++) {
      var candidate = new Subnet((int) ((bridge.pid() + i) % Subnet.COUNT));
      if (candidate.isRouted()) {
        continue;
      }
      var link = "cairn-it" + candidate.number();
      var added =
          Command.run(
              "ip link add %s type veth peer name %s netns %d"
                  .formatted(link, Host.bridgePort(TEST_JVM), bridge.pid()));
      if (added.code() == 0) {
        var commands =
            candidate.addressCommands("add", TEST_JVM, link) + "link set " + link + " up\n";
        Command.run(List.of("ip", "-batch", "-"), commands).assertSuccess();
        return candidate;
      }
      refusal = added.output();
    }
    throw new AssertionError("no subnet is free: " + refusal);
  }

  Namespace bridge() {
    return bridge;
  }

  /// The directory for data and logs, which all hosts see.
  public Path home() {
    return home;
  }

  /// Adds a host.
  public synchronized Host addHost(String name) {
    int number = takeNumber();
    var namespace = new Namespace();
    var host = new Host(name, subnet, number, namespace, home);
    hosts.add(host);
    for (var file : List.of("hosts", "resolv.conf")) {
      namespace.run(List.of("mount", "--bind", home.resolve(file).toString(), "/etc/" + file), "");
    }
    namespace.ip(
        "link add eth0 type veth peer name %s netns %d\n".formatted(host.bridgePort(), bridge.pid())
            + subnet.addressCommands("add", number, "eth0")
            + "link set lo up\nlink set eth0 up\n");
    attach(host);
    writeHostsFile();
    return host;
  }

  private int takeNumber() {
    if (nextNumber > LAST_HOST) {
      throw new IllegalStateException("the network has no more addresses");
    }
    return nextNumber++;
  }

  private void attach(Host host) {
    bridge.ip("link set " + host.bridgePort() + " master bridge0 up\n");
  }

  /// Overwrites the file in place and at its full size, because the hosts have it mounted and may
  /// be reading it.
  private void writeHostsFile() {
    var text = new StringBuilder("127.0.0.1 localhost\n");
    hosts.forEach(host -> text.append(host.ipv4() + " " + host.dnsName() + "\n"));
    text.repeat('\n', HOSTS_FILE_BYTES - text.length());
    try {
      Files.writeString(home.resolve("hosts"), text, CREATE, WRITE);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// The hosts, without the test JVM.
  public synchronized List<Host> hosts() {
    return List.copyOf(hosts);
  }

  /// The host that the server runs on.
  public Host hostOf(Member member) {
    return hosts().stream().filter(host -> host.runs(member)).findFirst().orElseThrow();
  }

  /// This JVM, as an end point for faults.
  public Host testJvm() {
    return testJvm;
  }

  /// Gives the host new addresses, and points its name at them.
  public synchronized void moveToNewAddress(Host host) {
    host.renumber(takeNumber());
    writeHostsFile();
  }

  /// Creates a CA whose certificates are valid for the names and addresses of all hosts, including
  /// later ones.
  public Openssl certificateAuthority() {
    var names = new ArrayList<>(List.of("DNS:*." + Host.DOMAIN, "IP:127.0.0.1"));
    for (int number = FIRST_HOST; number <= LAST_HOST; number++) {
      names.addAll(List.of("IP:" + subnet.ipv4(number), "IP:" + subnet.ipv6(number)));
    }
    try {
      var authority = new Openssl(Files.createTempDirectory(home, "ca-"));
      authority.useAlternativeNames(names);
      return authority;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Silently drops the packets in one direction.
  public void drop(Host from, Host to) {
    nft(dropRule(from, to));
  }

  /// Silently drops the packets in both directions.
  public void cut(Host one, Host other) {
    nft(dropRule(one, other) + dropRule(other, one));
  }

  /// Cuts the host off from all others and from the test JVM.
  public void isolate(Host host) {
    var rules = new StringBuilder(dropRule(host, testJvm) + dropRule(testJvm, host));
    hosts().forEach(other -> rules.append(dropRule(host, other)).append(dropRule(other, host)));
    nft(rules.toString());
  }

  /// Ends all partitions.
  public void heal() {
    nft("flush set bridge faults dropped\n");
  }

  private static String dropRule(Host from, Host to) {
    return "add element bridge faults dropped { \"%s\" . \"%s\" }\n"
        .formatted(from.bridgePort(), to.bridgePort());
  }

  private void nft(String commands) {
    bridge.run(List.of("nft", "-f", "-"), commands);
  }

  /// Kills the `cairn` processes, removes the hosts and deletes all data.
  @Override
  public synchronized void close() {
    hosts.forEach(Host::close);
    Member.deleteTree(home);
  }
}
