package dev.cairn.it.tidb;

import dev.cairn.it.cluster.ExternalProgram;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.it.tidb.sql.SqlSession;
import dev.cairn.net.port.FreePorts;
import dev.cairn.tools.tidb.TidbProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// A running `tidb-server`, the one that `-Dit.tidb` names. Its log stays in `target/tidb-logs`.
final class Tidb implements AutoCloseable {
  private final TidbProcess process;

  private Tidb(Path dir, String name, List<String> arguments) {
    int port = FreePorts.next();
    var log = Path.of("target", "tidb-logs", name + "-" + System.currentTimeMillis() + ".log");
    process =
        TidbProcess.start(
            new TidbProcess.Config(binary(), dir, log, port, FreePorts.next(), arguments));
    try {
      process.awaitReady(RealCluster.DEADLINE);
    } catch (RuntimeException e) {
      process.close();
      throw e;
    }
  }

  /// Starts TiDB on the cluster.
  static Tidb on(RealCluster cluster, String... extraArguments) {
    var arguments = new ArrayList<>(TidbProcess.onCairn(List.of(cluster.pdAddresses())));
    arguments.addAll(List.of(extraArguments));
    return new Tidb(cluster.home().resolve("tidb"), "cairn", arguments);
  }

  /// Starts the reference: the same TiDB on its embedded store, in the cluster's directory.
  static Tidb reference(RealCluster cluster) {
    var dir = cluster.home().resolve("reference");
    return new Tidb(dir, "unistore", List.of("--store=unistore", "--path=" + dir.resolve("data")));
  }

  private static Path binary() {
    var path = System.getProperty("it.tidb");
    if (path == null) {
      throw new AssertionError("this test needs TiDB; run it with ./cairn test --tidb PATH");
    }
    TidbProcess.checkBinary("--tidb", Path.of(path));
    return Path.of(path).toAbsolutePath();
  }

  /// The path of a program on the `PATH` or beside `tidb-server`.
  static String tool(String name) {
    return ExternalProgram.find(name)
        .or(() -> Optional.of(binary().resolveSibling(name)).filter(Files::isExecutable))
        .orElseThrow(() ->
            new AssertionError("this test needs " + name + " on the PATH or beside " + binary()))
        .toString();
  }

  int port() {
    return process.config().port();
  }

  SqlSession connect() {
    return new SqlSession(port());
  }

  /// Starts go-tpc against a database of this server.
  ExternalProgram goTpc(String database, String... arguments) {
    var line = new ArrayList<>(List.of(tool("go-tpc")));
    line.addAll(List.of(arguments));
    line.addAll(List.of("--host=" + TidbProcess.HOST, "--port=" + port(), "--db=" + database));
    line.add("--statusPort=" + process.config().statusPort());
    return ExternalProgram.start(line.toArray(String[]::new));
  }

  /// The lines of the log so far.
  List<String> log() {
    try {
      return new String(Files.readAllBytes(process.config().log()), StandardCharsets.UTF_8)
          .lines()
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    process.close();
  }
}
