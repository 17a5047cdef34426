package dev.cairn.it.control;

import dev.cairn.client.CairnClient;
import dev.cairn.client.KeyValue;
import dev.cairn.client.Range;
import dev.cairn.client.error.UndeterminedException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/// The process of a [StrictLoad]. It has no test libraries on its class path.
@SuppressWarnings("SystemOut") // the test reads it
final class StrictClient {
  static final String PAUSE_PROPERTY = "it.pause-millis";
  static final String REPEATED = "repeated after: ";

  private static final Duration CONNECT_TIMEOUT = Duration.ofMinutes(5);

  /// Leaves CPU time for the servers.
  private static final Duration PAUSE = Duration.ofMillis(Long.getLong(PAUSE_PROPERTY));

  private StrictClient() {}

  /// The arguments are PD's addresses, the CA, the certificate, its key, and optionally a timeout,
  /// the first digit of the keys, and `repeat` to repeat and report writes whose outcome is
  /// unknown.
  public static void main(String[] arguments) throws IOException, InterruptedException {
    var builder =
        CairnClient.builder(arguments[0])
            .connectTimeout(CONNECT_TIMEOUT)
            .tls(Path.of(arguments[1]), Path.of(arguments[2]), Path.of(arguments[3]))
            .keyspace("DEFAULT");
    if (arguments.length > 4) {
      var timeout = Duration.parse(arguments[4]);
      builder.timeout(timeout).requestTimeout(timeout);
    }
    try (var client = builder.connect()) {
      var prefix = arguments.length > 5 ? arguments[5] : "0";
      boolean repeats = arguments.length > 6;
      var written = new ArrayList<String>();
      while (System.in.available() == 0) {
        var key = prefix + "%07d".formatted(written.size());
        write(() -> client.raw().put(key, key), repeats);
        write(() -> client.txn().execute(txn -> txn.put(key, key)), repeats);
        written.add(key);
        System.out.println("wrote " + written.size());
        Thread.sleep(PAUSE);
      }
      check(client.raw().scan(Range.prefix(prefix)), written);
      check(client.txn().snapshot().scan(Range.prefix(prefix)), written);
      System.out.println("verified " + written.size());
    }
  }

  private static void write(Runnable write, boolean repeats) {
    try {
      write.run();
    } catch (UndeterminedException e) {
      System.out.println("undetermined at " + Instant.now());
      if (!repeats) {
        throw e;
      }
      System.out.println(REPEATED + e.getMessage());
      write.run();
    }
  }

  private static void check(Iterable<KeyValue> pairs, List<String> written) {
    var read = new ArrayList<String>();
    pairs.forEach(pair -> read.add(pair.valueString()));
    if (!read.equals(written)) {
      throw new AssertionError("wrote " + written.size() + " values, but read " + read);
    }
  }
}
