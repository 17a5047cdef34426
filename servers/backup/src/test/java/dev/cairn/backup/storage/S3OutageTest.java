package dev.cairn.backup.storage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.cairn.base.env.Env;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.testing.ManualClock;
import dev.cairn.rpc.channel.Deadline;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Outages and competing writers, with a server of one object and a clock that only pauses advance.
@Tag("full")
final class S3OutageTest {
  private static final int NO_RESPONSE = -1;
  private static final byte[] DATA = {1, 2, 3};

  private final ManualClock clock = new ManualClock();
  private final List<Duration> pauses = new ArrayList<>();
  private final AtomicInteger version = new AtomicInteger();
  private final HttpServer server;
  private volatile Deadline outage = Deadline.in(Duration.ZERO, clock);
  private volatile int failure;
  private volatile boolean hasConditions = true;

  S3OutageTest() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    server.createContext("/", this::serve);
    server.start();
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  private void serve(HttpExchange exchange) throws IOException {
    try (exchange) {
      exchange.getRequestBody().readAllBytes();
      exchange.getResponseHeaders().set("ETag", "v" + version);
      if (!outage.expired()) {
        if (failure != NO_RESPONSE) {
          exchange.sendResponseHeaders(failure, -1);
        }
        return;
      }
      switch (exchange.getRequestMethod()) {
        case "PUT" -> exchange.sendResponseHeaders(put(exchange), -1);
        case "GET" -> {
          byte[] body =
              exchange.getRequestURI().getQuery() == null
                  ? DATA
                  : "<ListBucketResult/>".getBytes(UTF_8);
          exchange.sendResponseHeaders(200, body.length);
          exchange.getResponseBody().write(body);
        }
        default -> exchange.sendResponseHeaders(version.get() == 0 ? 404 : 200, -1);
      }
    }
  }

  private int put(HttpExchange exchange) {
    var headers = exchange.getRequestHeaders();
    var expected = headers.containsKey("If-None-Match") ? "v0" : headers.getFirst("If-Match");
    if (expected != null && !(hasConditions && expected.equals("v" + version))) {
      return hasConditions ? 412 : 501;
    }
    version.incrementAndGet();
    return 200;
  }

  private S3Storage open(boolean endpointIsKnown) {
    var system = SystemEnv.create();
    var url =
        "s3://bucket?access-key=a&secret-access-key=b&endpoint=http://127.0.0.1:"
            + server.getAddress().getPort();
    var wait =
        new OutageWait(
            OutageWait.forCommand(system).limit(),
            endpointIsKnown,
            time -> {
              pauses.add(time);
              clock.advance(time);
            });
    return new S3Storage(
        S3Url.parse(url),
        new S3Limits(1, Duration.ofMinutes(1), Duration.ofMinutes(1), 10),
        wait,
        new Env(clock, system.random(), system.disk(), system.loops()));
  }

  private void fail(int status, int minutes) {
    failure = status;
    outage = Deadline.in(Duration.ofMinutes(minutes), clock);
  }

  @Test
  void everyCallOutlastsAnOutageOfTwoMinutes() {
    try (var storage = open(false)) {
      fail(503, 2);
      storage.write("a", DATA);
      assertThat(version).hasValue(1);
      fail(NO_RESPONSE, 2);
      assertThat(storage.read("a")).isEqualTo(DATA);
      fail(500, 2);
      assertThat(storage.openStream("a")).hasBinaryContent(DATA);
      fail(429, 2);
      assertThat(storage.list("")).isEmpty();
      fail(502, 2);
      storage.delete("a");
      assertThat(outage.expired()).isTrue();
    }
  }

  @Test
  void aLongOutageIsWaitedForOnlyOnce() {
    try (var storage = open(false)) {
      fail(503, 60);
      assertThatThrownBy(() -> storage.read("a")).isInstanceOf(StorageUnavailableException.class);
      pauses.clear();
      assertThatThrownBy(() -> storage.read("b")).isInstanceOf(StorageUnavailableException.class);
      assertThat(pauses).isEmpty();
    }
  }

  @Test
  void aRefusalOrAnUnknownEndpointFailsAtOnceButAKnownEndpointIsWaitedFor() {
    try (var unknown = open(false);
        var known = open(true)) {
      for (int status : List.of(NO_RESPONSE, 403, 400, 501)) {
        fail(status, 2);
        assertThatThrownBy(() -> unknown.read("a")).isExactlyInstanceOf(StorageException.class);
      }
      assertThat(pauses).isEmpty();
      fail(NO_RESPONSE, 2);
      assertThat(known.read("a")).isEqualTo(DATA);
    }
  }

  @Test
  void aCheckedWriteDoesNotReplaceWhatWasWrittenAfterItsCheck() {
    try (var storage = new StrictStorage(new EncryptionLayer(open(false), null))) {
      for (int seen : List.of(0, 1)) {
        Runnable checkThenLose =
            () -> {
              if (!version.compareAndSet(seen, seen + 1)) {
                throw new StorageException("taken over");
              }
            };
        assertThatThrownBy(() -> storage.writeChecked("a", DATA, checkThenLose))
            .hasMessage("taken over");
        assertThat(version).hasValue(seen + 1);
      }
      storage.writeChecked("a", DATA, () -> {});
      hasConditions = false;
      storage.writeChecked("a", DATA, () -> {});
      assertThat(version).hasValue(4);
    }
  }
}
