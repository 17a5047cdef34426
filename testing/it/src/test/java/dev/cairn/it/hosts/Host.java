package dev.cairn.it.hosts;

import dev.cairn.it.cluster.CairnProcess;
import dev.cairn.it.cluster.ExternalProgram;
import dev.cairn.it.cluster.Member;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One host of a [Network], with an IPv4 address, an IPv6 address and a name.
public final class Host {
  static final String DOMAIN = "cairn.test";
  private static final int LOG_LINES = 60;

  private final String name;
  private final Subnet subnet;
  private final String bridgePort;
  private final @Nullable Namespace namespace;
  private final Path home;
  private final List<CairnProcess> processes = new ArrayList<>();
  private volatile int number;

  /// `namespace` is null for the test JVM.
  Host(String name, Subnet subnet, int number, @Nullable Namespace namespace, Path home) {
    this.name = name;
    this.subnet = subnet;
    this.number = number;
    this.bridgePort = bridgePort(number);
    this.namespace = namespace;
    this.home = home;
  }

  static String bridgePort(int number) {
    return "port" + number;
  }

  String bridgePort() {
    return bridgePort;
  }

  /// The short name, such as `store-1`.
  public String name() {
    return name;
  }

  /// The name by which other hosts, but not the test JVM, find its IPv4 address.
  public String dnsName() {
    return name + "." + DOMAIN;
  }

  /// The current IPv4 address.
  public String ipv4() {
    return subnet.ipv4(number);
  }

  /// The current IPv6 address, without brackets.
  public String ipv6() {
    return subnet.ipv6(number);
  }

  /// A `cairn` command line on this host, not started yet. Closing the network kills it.
  public synchronized CairnProcess cairn(String processName, List<String> arguments) {
    var log = home.resolve(processName + ".log");
    var process = new CairnProcess(processName, log, arguments);
    process.launchWith(namespace().enter(List.of()));
    processes.add(process);
    return process;
  }

  synchronized boolean runs(Member member) {
    return processes.contains(member.process());
  }

  /// A launcher for [CairnProcess#launchWith] that runs on this host, in `dir`.
  List<String> inDirectory(Path dir) {
    return namespace().enter(List.of("env", "--chdir=" + dir));
  }

  /// Starts any program on this host. The caller closes it.
  public ExternalProgram start(String... line) {
    return ExternalProgram.start(namespace().enter(List.of(line)).toArray(String[]::new));
  }

  /// Replaces both addresses. Connections to the old ones stall.
  void renumber(int newNumber) {
    namespace()
        .ip(
            subnet.addressCommands("delete", number, "eth0")
                + subnet.addressCommands("add", newNumber, "eth0"));
    number = newNumber;
  }

  /// The end of the log of each `cairn` process.
  synchronized String logTails() {
    var text = new StringBuilder();
    for (var process : processes) {
      text.append("\n=== ").append(process.name()).append(" at ").append(ipv4());
      text.append(process.isAlive() ? ", alive\n" : ", dead\n").append(process.logTail(LOG_LINES));
    }
    return text.toString();
  }

  synchronized void close() {
    processes.forEach(CairnProcess::close);
    namespace().close();
  }

  private Namespace namespace() {
    if (namespace == null) {
      throw new IllegalStateException("the test JVM is only an end point for faults");
    }
    return namespace;
  }

  @Override
  public String toString() {
    return name;
  }
}
