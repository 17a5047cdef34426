package dev.cairn.it.cluster;

import dev.cairn.net.port.FreePorts;
import dev.cairn.net.proxy.PartitionProxy;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/// A PD or store process of a test cluster, with its addresses and data directory.
///
/// @param address the client address, `host:port`
/// @param statusAddress the HTTP address; for PD, the same as `address`
/// @param peerAddress the peer address; differs from `address` only with several PDs
public record Member(
    CairnProcess process, String address, String statusAddress, String peerAddress, Path dataDir) {
  private static final String HOST = "127.0.0.1:";

  /// A PD on a free port, not started yet.
  public static Member pd(Path home, String name, List<String> extraArguments) {
    var address = HOST + FreePorts.next();
    return pd(home, name, address, address, extraArguments);
  }

  private static Member pd(
      Path home, String name, String address, String peerAddress, List<String> extraArguments) {
    var dataDir = home.resolve(name);
    var arguments = new ArrayList<String>();
    arguments.addAll(List.of("pd", "--name", name, "--data-dir", dataDir.toString()));
    arguments.addAll(List.of("--client-urls", "http://" + address));
    arguments.addAll(List.of("--advertise-client-urls", "http://" + address));
    arguments.addAll(extraArguments);
    return new Member(process(home, name, arguments), address, address, peerAddress, dataDir);
  }

  /// Several PDs that bootstrap a cluster together, not started yet.
  static List<Member> pds(Path home, int count) {
    var addresses = new ArrayList<String>();
    for (int i = 1; i <= count; i++) {
      addresses.add(HOST + FreePorts.next());
    }
    var initialCluster = new ArrayList<String>();
    for (int i = 1; i <= count; i++) {
      initialCluster.add("pd-" + i + "=http://" + addresses.get(i - 1));
    }
    var pds = new ArrayList<Member>();
    for (int i = 1; i <= count; i++) {
      var peerAddress = addresses.get(i - 1);
      var extraArguments = new ArrayList<>(List.of("--peer-urls", "http://" + peerAddress));
      extraArguments.addAll(List.of("--initial-cluster", String.join(",", initialCluster)));
      pds.add(pd(home, "pd-" + i, HOST + FreePorts.next(), peerAddress, extraArguments));
    }
    return pds;
  }

  /// A PD that joins the cluster of those at `pdAddresses`, not started yet.
  static Member joining(Path home, String name, String pdAddresses) {
    var others = "http://" + pdAddresses.replace(",", ",http://");
    var peerUrl = "http://" + HOST + FreePorts.next();
    return pd(home, name, List.of("--peer-urls", peerUrl, "--join", others));
  }

  /// A store on free ports, not started yet.
  public static Member store(
      Path home, String name, String pdAddress, List<String> extraArguments) {
    var address = HOST + FreePorts.next();
    return store(home, name, pdAddress, address, home.resolve(name), extraArguments);
  }

  /// A store that listens on `target` and advertises the proxy in front of it, not started yet.
  static Member storeBehind(
      PartitionProxy proxy, String target, Path home, String name, String pdAddress) {
    var advertised = HOST + proxy.address().getPort();
    var addresses = List.of("--addr", target, "--advertise-addr", advertised);
    return store(home, name, pdAddress, advertised, addresses, home.resolve(name));
  }

  /// A store with a given address and data directory, not started yet.
  public static Member store(
      Path home,
      String name,
      String pdAddress,
      String address,
      Path dataDir,
      List<String> extraArguments) {
    var arguments = new ArrayList<>(List.of("--addr", address));
    arguments.addAll(extraArguments);
    return store(home, name, pdAddress, address, arguments, dataDir);
  }

  private static Member store(
      Path home,
      String name,
      String pdAddress,
      String address,
      List<String> extraArguments,
      Path dataDir) {
    var statusAddress = HOST + FreePorts.next();
    var arguments = new ArrayList<String>();
    arguments.addAll(List.of("store", "--pd", pdAddress, "--status-addr", statusAddress));
    arguments.addAll(List.of("--data-dir", dataDir.toString()));
    arguments.addAll(extraArguments);
    return new Member(process(home, name, arguments), address, statusAddress, address, dataDir);
  }

  /// An unstarted copy with different JVM options.
  public Member withJvm(List<String> options) {
    return new Member(process.withJvm(options), address, statusAddress, peerAddress, dataDir);
  }

  /// The process name.
  public String name() {
    return process.name();
  }

  /// The HTTP status of a GET on the status port, or 0 if there is no response.
  public int status(String path) {
    return get(path).status();
  }

  /// Sends a GET to the status port.
  public Http.Response get(String path) {
    return Http.get("http://" + statusAddress + path);
  }

  /// Sends a POST to the status port.
  public Http.Response post(String path, String json) {
    return Http.post("http://" + statusAddress + path, json);
  }

  /// The value of a metric sample, given with its labels.
  public double metric(String sample) {
    var page = get("/metrics");
    if (page.status() != 200) {
      throw new IllegalStateException(name() + " shows no metrics: " + page);
    }
    return page.body()
        .lines()
        .filter(line -> line.startsWith(sample + " "))
        .mapToDouble(line -> Double.parseDouble(line.substring(sample.length())))
        .findFirst()
        .orElseThrow();
  }

  /// The number of Regions that this store leads, from its metrics.
  public int leaders() {
    return (int) metric("tikv_raftstore_region_count{type=\"leader\"}");
  }

  /// Deletes the data directory. The process must not be running.
  public void wipe() {
    if (process.isAlive()) {
      throw new IllegalStateException(name() + " is alive: its data cannot be wiped");
    }
    deleteTree(dataDir);
  }

  /// Deletes a directory and its contents, if it exists.
  public static void deleteTree(Path root) {
    if (!Files.exists(root)) {
      return;
    }
    try (Stream<Path> files = Files.walk(root)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static CairnProcess process(Path home, String name, List<String> arguments) {
    return new CairnProcess(name, home.resolve(name + ".log"), arguments);
  }
}
