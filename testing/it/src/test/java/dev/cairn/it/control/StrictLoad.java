package dev.cairn.it.control;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.client.CairnClient;
import dev.cairn.client.KeyValue;
import dev.cairn.client.Range;
import dev.cairn.it.cluster.ExternalProgram;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.it.hosts.Host;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// A client process that fails on any error. At a line of input, it reads all its writes back.
final class StrictLoad implements AutoCloseable {
  private final ExternalProgram program;

  StrictLoad(Host host, String pd, Path ca, Path certificate, Path key) {
    var line = new ArrayList<>(Builds.java(Builds.current(), StrictLoad.class));
    line.addAll(List.of(pd, ca.toString(), certificate.toString(), key.toString()));
    program = host.start(line.toArray(String[]::new));
    program.awaitOutput("writing");
  }

  void verify() {
    assertThat(program.isAlive()).as(program.output()).isTrue();
    program.send("\n");
    assertThat(program.awaitSuccess(RealCluster.DEADLINE)).containsPattern("verified \\d{3,}");
  }

  @Override
  public void close() {
    program.close();
  }

  @SuppressWarnings("SystemOut") // the test reads it
  public static void main(String[] arguments) throws IOException, InterruptedException {
    try (var client =
        CairnClient.builder(arguments[0])
            .connectTimeout(RealCluster.DEADLINE)
            .tls(Path.of(arguments[1]), Path.of(arguments[2]), Path.of(arguments[3]))
            .keyspace("DEFAULT")
            .connect()) {
      var written = new ArrayList<String>();
      while (System.in.available() == 0) {
        var key = "%08d".formatted(written.size());
        client.raw().put(key, key);
        client.txn().execute(txn -> txn.put(key, key));
        written.add(key);
        if (written.size() == 1) {
          System.out.println("writing");
        }
        // Leaves CPU for the servers.
        Thread.sleep(50);
      }
      assertThat(client.raw().scan(Range.prefix("0")))
          .map(KeyValue::valueString)
          .isEqualTo(written);
      assertThat(client.txn().snapshot().scan(Range.prefix("0")))
          .map(KeyValue::valueString)
          .isEqualTo(written);
      System.out.println("verified " + written.size());
    }
  }
}
