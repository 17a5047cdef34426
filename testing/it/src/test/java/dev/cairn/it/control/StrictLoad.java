package dev.cairn.it.control;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.it.cluster.ExternalProgram;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.it.cluster.TestSize;
import dev.cairn.it.hosts.Host;
import dev.cairn.rpc.tls.TlsConfig;
import java.util.ArrayList;
import java.util.List;

/// A client process that writes until it is asked to read its writes back, and fails on any error.
final class StrictLoad implements AutoCloseable {
  private static final int PROGRESS = 5;

  private final ExternalProgram program;

  private StrictLoad(Host host, String pd, TlsConfig tls, List<String> more) {
    var line = new ArrayList<>(Builds.testProgram(StrictClient.class));
    line.addAll(List.of(pd, tls.caPath(), tls.certPath(), tls.keyPath()));
    line.addAll(more);
    line.add(1, "-D" + StrictClient.PAUSE_PROPERTY + "=" + TestSize.of(300, 100));
    program = host.start(line.toArray(String[]::new));
    awaitProgress();
  }

  /// With the client's default timeouts.
  static StrictLoad start(Host host, String pd, TlsConfig tls) {
    return new StrictLoad(host, pd, tls, List.of());
  }

  /// With timeouts that outlast the restart of a cluster's only PD on a busy machine.
  static StrictLoad startWithLongTimeouts(Host host, String pd, TlsConfig tls) {
    return new StrictLoad(host, pd, tls, List.of(RealCluster.DEADLINE.toString()));
  }

  /// Like [#startWithLongTimeouts], with other keys than those of an earlier load.
  static StrictLoad startSecondWithLongTimeouts(Host host, String pd, TlsConfig tls) {
    return new StrictLoad(host, pd, tls, List.of(RealCluster.DEADLINE.toString(), "1"));
  }

  /// Like [#startWithLongTimeouts], for a test in which stores fail. A write whose outcome is
  /// unknown is repeated once; see [#repeats].
  static StrictLoad startRepeating(Host host, String pd, TlsConfig tls) {
    return new StrictLoad(host, pd, tls, List.of(RealCluster.DEADLINE.toString(), "0", "repeat"));
  }

  /// Waits for more writes, and returns the errors of all that have been repeated.
  List<String> repeats() {
    awaitProgress();
    return program.output().lines().filter(line -> line.startsWith(StrictClient.REPEATED)).toList();
  }

  void awaitProgress() {
    long writes = program.output().lines().filter(line -> line.startsWith("wrote ")).count();
    program.awaitOutput("wrote " + (writes + PROGRESS) + "\n");
  }

  /// Waits for more writes, and has the process compare all of them with what it reads.
  void verify() {
    awaitProgress();
    program.send("\n");
    assertThat(program.awaitSuccess(RealCluster.DEADLINE)).contains("verified ");
  }

  @Override
  public void close() {
    program.close();
  }
}
