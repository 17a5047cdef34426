package dev.cairn.cli.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Suppliers;
import com.google.common.util.concurrent.Uninterruptibles;
import dev.cairn.cli.Main;
import dev.cairn.cli.raw.ClusterFlags;
import dev.cairn.cli.terminal.Console;
import dev.cairn.client.ApiVersion;
import dev.cairn.client.CairnClient;
import dev.cairn.client.KeyValue;
import dev.cairn.client.Range;
import dev.cairn.client.Scan;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.embedded.EmbeddedCluster;
import dev.cairn.rpc.placement.PdCall;
import dev.cairn.rpc.tls.TlsConfig;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import kvproto.pdpb.PDGrpc;
import kvproto.pdpb.UpdateGCSafePointRequest;
import kvproto.pdpb.UpdateGCSafePointResponse;

/// A cluster on which a test runs commands and decides how far GC has come.
final class UndoFixture implements AutoCloseable {
  final EmbeddedCluster cluster;
  final CairnClient client;
  final ClusterConnection connection;

  UndoFixture(ApiVersion version) {
    this(version, 1);
  }

  UndoFixture(ApiVersion version, int stores) {
    cluster =
        EmbeddedCluster.builder()
            .stores(stores)
            .apiVersion(version)
            .pdSetting("schedule.gc-life-time", "0s")
            .start();
    var flags =
        new ClusterFlags(
            List.of(cluster.pdAddresses()),
            Duration.ofMinutes(1),
            new TlsConfig("", "", "", List.of()));
    client = flags.clientBuilder().connect();
    connection = flags.connect(1);
  }

  /// Runs a command without input, checks its exit code, and returns all that it has printed.
  String run(int code, String line) {
    return run(code, line, InputStream.nullInputStream());
  }

  /// The same for a command that asks. `meanwhile` runs before the answer, which is yes.
  String confirm(int code, String line, Runnable meanwhile) {
    Supplier<InputStream> answer =
        Suppliers.memoize(() -> {
          meanwhile.run();
          return new ByteArrayInputStream("yes\n".getBytes(UTF_8));
        });
    return run(
        code,
        line,
        new InputStream() {
          @Override
          public int read() throws IOException {
            return answer.get().read();
          }

          @Override
          public int read(byte[] into, int offset, int length) throws IOException {
            return answer.get().read(into, offset, length);
          }
        });
  }

  private String run(int code, String line, InputStream in) {
    var bytes = new ByteArrayOutputStream();
    var text = new PrintWriter(bytes, true, UTF_8);
    var arguments = (line + " --timeout 60s --pd " + cluster.pdAddresses()).split(" ", -1);
    int exit = Main.run(new Console(text, text, in, bytes), arguments);
    assertThat(exit).as("%s: %s", line, bytes.toString(UTF_8)).isEqualTo(code);
    return bytes.toString(UTF_8);
  }

  long now() {
    return client.txn().timestamp();
  }

  void put(String key, String value) {
    client.txn().execute(txn -> txn.put(key, value));
  }

  void delete(String key) {
    client.txn().execute(txn -> txn.delete(key));
  }

  Map<String, String> txnPairs(String prefix) {
    return toMap(client.txn().snapshot().scan(Range.prefix(prefix)));
  }

  Map<String, String> rawPairs(String prefix) {
    return toMap(client.raw().scan(Range.prefix(prefix)));
  }

  private static Map<String, String> toMap(Scan scan) {
    return scan.stream().collect(Collectors.toMap(KeyValue::keyString, KeyValue::valueString));
  }

  /// Asks PD for a safe point, and returns the one that it has afterwards.
  long tryGcUpTo(long timestamp) {
    var request = UpdateGCSafePointRequest.newBuilder().setSafePoint(timestamp);
    var call =
        new PdCall<>(
            PDGrpc.getUpdateGCSafePointMethod(),
            header -> request.setHeader(header).build(),
            UpdateGCSafePointResponse::getHeader);
    return connection.pd().call(call).join().getNewSafePoint();
  }

  /// Returns once GC has passed all earlier writes. A log backup must have been flushed.
  void gcUpTo(long timestamp) {
    for (int attempts = 0; tryGcUpTo(timestamp) < timestamp; attempts++) {
      assertThat(attempts).as("attempts to advance the safe point").isLessThan(600);
      Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(100));
    }
  }

  @Override
  public void close() {
    connection.close();
    client.close();
    cluster.close();
  }
}
