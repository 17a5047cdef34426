package dev.cairn.it.combined;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import dev.cairn.client.CairnClient;
import dev.cairn.http.HttpApiServer;
import dev.cairn.it.cluster.Http;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.it.load.Progress;
import dev.cairn.rpc.channel.HostPort;
import java.util.Set;

/// A transactional counter with one writer, who repeats each conditional increment over HTTP under
/// its idempotency key. A condition that fails shows a lost write, or one that was applied twice.
final class HttpCounter implements AutoCloseable {
  /// In the counter's key, and in those of the receipts.
  static final String PREFIX = "http/";

  private static final String KEY = PREFIX + "counter";
  private static final String INCREMENTS = "HTTP increments";

  private final HttpApiServer server;
  private final Http writer;
  private final Http reader;
  private final Progress progress;
  private String url;
  private long count;
  private boolean mayBeApplied;

  HttpCounter(SecuredSite cluster, Progress progress) {
    this.server = cluster.httpServer(AllFeaturesLoad.CALL_TIMEOUT);
    this.writer = cluster.httpClient(Role.WRITER);
    this.reader = cluster.httpClient(Role.READER);
    this.progress = progress;
  }

  /// Starts the server, and returns the step of the load.
  Runnable start() {
    progress.expectSteadily(INCREMENTS);
    progress.expect("HTTP denials");
    server.serveStatus(new HostPort("127.0.0.1", 0));
    url = assertTimeoutPreemptively(RealCluster.DEADLINE, server::start);
    return () -> {
      if (increment() && count % 4 == 0) {
        readAndBeDenied();
      }
    };
  }

  private boolean increment() {
    var response =
        post(
            writer,
            "commit",
            "{'conditions': [{'key': '%1$s', 'equals': %2$s}], 'writes': [{'key': '%1$s', 'value': '%3$d'}], 'idempotency_key': '%3$d'}"
                .formatted(KEY, count == 0 ? "null" : "'" + count + "'", count + 1));
    if (isDisturbed(response)) {
      mayBeApplied |= response.json().path("outcome").asText().equals("unknown");
      return false;
    }
    response.assertOk();
    if (response.json().path("repeated").asBoolean()) {
      assertThat(mayBeApplied).as("an earlier attempt had an unknown outcome").isTrue();
      progress.count("HTTP repetitions");
    }
    mayBeApplied = false;
    count++;
    progress.count(INCREMENTS);
    return true;
  }

  private void readAndBeDenied() {
    var read = post(reader, "get", "{'key': '" + KEY + "'}");
    if (!isDisturbed(read)) {
      assertThat(read.json().path("value").asLong()).as(read.body()).isEqualTo(count);
    }
    var write = post(reader, "put", "{'key': '" + KEY + "', 'value': '0'}");
    if (!isDisturbed(write)) {
      assertThat(write.status()).as(write.body()).isEqualTo(403);
      progress.count("HTTP denials");
    }
  }

  /// Whether it is an error that faults, an earlier attempt or GC can cause.
  private boolean isDisturbed(Http.Response response) {
    assertThat(response.status()).as(response.body()).isNotZero();
    var error = response.json().path("error").asText();
    boolean isDisturbed =
        Set.of("unavailable", "undetermined", "conflict").contains(error)
            || response.body().contains("below the GC safe point");
    if (isDisturbed) {
      progress.count("errors: HTTP " + error);
    }
    return isDisturbed;
  }

  private Http.Response post(Http caller, String route, String body) {
    return caller.send("POST", url + "/v1/txn/" + route, body.replace('\'', '"'));
  }

  /// After the load, completes an increment that may be undetermined.
  void settle() {
    RealCluster.awaiting("the last HTTP increment").until(this::increment);
  }

  void assertStored(CairnClient client) {
    assertThat(client.txn().snapshot().get(KEY)).contains(Long.toString(count));
  }

  @Override
  public void close() {
    writer.close();
    reader.close();
    server.close();
  }
}
