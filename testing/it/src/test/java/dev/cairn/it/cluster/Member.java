package dev.cairn.it.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;

/// A PD or store of a test cluster, with its data directory and the addresses at which the test JVM
/// reaches it.
///
/// @param address the client address, `host:port`
/// @param advertisedAddress the client address that other servers use
/// @param statusAddress the HTTP address; for PD, the same as `address`
/// @param peerAddress the peer address; differs from `address` only with several PDs
/// @param caller sends the HTTP requests
public record Member(
    CairnProcess process,
    String address,
    String advertisedAddress,
    String statusAddress,
    String peerAddress,
    Path dataDir,
    Caller caller) {
  boolean isPd() {
    return address.equals(statusAddress);
  }

  /// The audit log, in an [audited][ClusterOptions#audited] cluster.
  public Path auditLog() {
    return auditLog(dataDir);
  }

  static Path auditLog(Path dataDir) {
    return Path.of(dataDir + ".audit");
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
    return caller.get(statusAddress + path);
  }

  /// Sends a POST to the status port.
  public Http.Response post(String path, String json) {
    return caller.send("POST", statusAddress + path, json);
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
}
