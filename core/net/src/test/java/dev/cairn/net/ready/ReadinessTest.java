package dev.cairn.net.ready;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.cairn.base.env.Env;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.error.CairnException;
import dev.cairn.net.status.StatusReply;
import dev.cairn.net.status.StatusRoute;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class ReadinessTest {
  private static final Duration OFTEN = Duration.ofMillis(5);
  private static final Duration WAIT_TIMEOUT = Duration.ofMinutes(1);

  private final Env env = SystemEnv.create();
  private final AtomicReference<Throwable> fatal = new AtomicReference<>();
  private final AtomicReference<CheckResult> disk = new AtomicReference<>(CheckResult.READY);
  private final AtomicReference<CheckResult> peers =
      new AtomicReference<>(CheckResult.notReady("3 of 4 Regions have caught up"));
  private final ReadyCheck diskCheck = check("disk", ReadinessLevel.FULL, disk);
  private final ReadyCheck peersCheck =
      check("peers-caught-up", ReadinessLevel.BASIC, peers).aboutStarting();
  private Readiness readiness = new Readiness(env, "ready", List.of(), fatal::set);

  private static NamedCheck check(
      String name, ReadinessLevel grade, AtomicReference<CheckResult> finding) {
    return new NamedCheck(name, Subsystem.RAFT, grade, finding::get).every(OFTEN);
  }

  private void open(ReadyCheck... checks) {
    readiness.close();
    readiness = new Readiness(env, "ready", List.of(checks), fatal::set);
    readiness.start();
  }

  @AfterEach
  void close() {
    readiness.close();
    assertThat(fatal.get()).isNull();
  }

  private StatusReply get(String path, String query) {
    return ReadyRoutes.of(readiness).stream()
        .filter(route -> route.path().equals(path))
        .map(StatusRoute::reading)
        .findFirst()
        .orElseThrow()
        .answer(query);
  }

  private void awaitStatus(String path, String query, int status) {
    await()
        .atMost(WAIT_TIMEOUT)
        .untilAsserted(() -> assertThat(get(path, query).status()).isEqualTo(status));
  }

  @Test
  void nothingIsReadyBeforeTheFirstRun() {
    readiness.close();
    readiness = new Readiness(env, "ready", List.of(diskCheck), fatal::set);
    assertThat(readiness.isReady(ReadinessLevel.BASIC)).isTrue();
    assertThat(readiness.isReady(ReadinessLevel.FULL)).isFalse();
    assertThat(get("/ready", "level=full").text()).isEqualTo("disk: not checked yet\n");
  }

  @Test
  void aGradeIncludesTheChecksOfLowerGrades() {
    open(diskCheck, peersCheck);
    awaitStatus("/ready/disk", "", 200);
    await()
        .atMost(WAIT_TIMEOUT)
        .untilAsserted(() ->
            assertThat(get("/ready", "").text())
                .isEqualTo("peers-caught-up: 3 of 4 Regions have caught up\n"));
    assertThat(get("/ready", "level=full").status()).isEqualTo(503);
    peers.set(CheckResult.READY);
    awaitStatus("/ready", "level=full", 200);
    disk.set(CheckResult.notReady("the disk is full"));
    awaitStatus("/ready", "level=full", 503);
    assertThat(get("/ready", "").text()).isEqualTo("ok\n");
    assertThat(get("/ready", "level=full&exclude=disk").status()).isEqualTo(200);
    disk.set(CheckResult.READY);
    awaitStatus("/ready", "level=full", 200);
  }

  @Test
  void aStartupCheckFailsAgainOnlyInTheLiveView() {
    peers.set(CheckResult.READY);
    open(peersCheck);
    awaitStatus("/ready", "", 200);
    peers.set(CheckResult.notReady("0 of 4 Regions have caught up"));
    awaitStatus("/ready", "live", 503);
    assertThat(get("/ready", "").status()).isEqualTo(200);
    assertThat(get("/ready", "live=false").status()).isEqualTo(200);
  }

  @Test
  void aHangingCheckTimesOutWithoutBlockingOthers() {
    var end = new CompletableFuture<Boolean>();
    var looks = new AtomicInteger();
    var hanging =
        new ReadyCheck() {
          @Override
          public String name() {
            return "mine";
          }

          @Override
          public ReadinessLevel grade() {
            return ReadinessLevel.FULL;
          }

          @Override
          public Duration interval() {
            return OFTEN;
          }

          @Override
          public Duration timeout() {
            return Duration.ofMillis(20);
          }

          @Override
          public CheckResult look() {
            looks.incrementAndGet();
            var _ = end.join();
            return CheckResult.READY;
          }
        };
    open(hanging, diskCheck);
    await()
        .atMost(WAIT_TIMEOUT)
        .untilAsserted(() ->
            assertThat(get("/ready/mine", "").text())
                .isEqualTo("mine: the check timed out after 20 ms\n"));
    disk.set(CheckResult.notReady("the disk is full"));
    awaitStatus("/ready/disk", "", 503);
    disk.set(CheckResult.READY);
    awaitStatus("/ready/disk", "", 200);
    await().atMost(WAIT_TIMEOUT).until(() -> looks.get() > 0);
    assertThat(looks).hasValue(1);
    end.complete(true);
    awaitStatus("/ready", "level=full", 200);
  }

  @Test
  void aThrowingCheckIsNotReadyAndBacksOff() {
    var broken =
        new NamedCheck(
                "mine",
                Subsystem.CUSTOM,
                ReadinessLevel.FULL,
                () -> {
                  throw new IllegalStateException("no idea");
                })
            .every(Duration.ofSeconds(2));
    var probe = new CheckState(broken, env.clock());
    assertThat(probe.nextDelay()).isEqualTo(Duration.ofSeconds(1));
    for (int seconds : new int[] {4, 8, 16, 30, 30}) {
      probe.startRun();
      probe.onException(new IllegalStateException("no idea"));
      assertThat(probe.nextDelay()).isEqualTo(Duration.ofSeconds(seconds));
    }
    probe.startRun();
    probe.onResult(CheckResult.notReady("a clear answer, for which somebody may be waiting"));
    assertThat(probe.nextDelay()).isEqualTo(Duration.ofSeconds(1));
    probe.startRun();
    probe.onResult(CheckResult.READY);
    assertThat(probe.nextDelay()).isEqualTo(Duration.ofSeconds(2));

    open(broken);
    await()
        .atMost(WAIT_TIMEOUT)
        .untilAsserted(() ->
            assertThat(get("/ready/mine", "").text())
                .isEqualTo("mine: the check failed: java.lang.IllegalStateException: no idea\n"));
    assertThat(get("/ready", "").status()).isEqualTo(200);
  }

  @Test
  void theVerboseResponseHasAllDetails() {
    disk.set(new CheckResult(false, "the disk is full", Map.of("free_bytes", 12)));
    open(diskCheck, peersCheck);
    awaitStatus("/ready", "live&verbose", 503);
    await()
        .atMost(WAIT_TIMEOUT)
        .untilAsserted(() ->
            assertThat(get("/ready", "verbose").text())
                .contains(
                    "\"ready\" : false",
                    "\"level\" : \"basic\"",
                    "\"peers_caught_up\" : false",
                    "\"message\" : \"the disk is full\"",
                    "\"free_bytes\" : 12",
                    "\"last_healthy_unix_ms\" : 0"));
    assertThat(get("/ready", "verbose").contentType()).isEqualTo("application/json");
    assertThat(get("/ready", "verbose=false").text()).startsWith("peers-caught-up: ");
  }

  @Test
  void anInvalidQueryListsTheValidOptions() {
    open(diskCheck);
    assertThat(get("/ready", "levle=full").status()).isEqualTo(400);
    assertThat(get("/ready", "levle=full").text())
        .isEqualTo("unknown parameter 'levle'; expected level, verbose, live or exclude\n");
    assertThat(get("/ready", "level=some").status()).isEqualTo(400);
    assertThat(get("/ready", "verbose=maybe").status()).isEqualTo(400);
    assertThat(get("/ready", "exclude=dsik").text())
        .isEqualTo("cannot exclude unknown check 'dsik'\n");
    assertThat(get("/ready", "exclude=%zz").status()).isEqualTo(400);
    assertThat(get("/ready", "&&").status()).isEqualTo(200);
  }

  @Test
  void twoChecksCannotHaveOneName() {
    assertThatThrownBy(
            () -> new Readiness(env, "ready", List.of(diskCheck, diskCheck), fatal::set).close())
        .isInstanceOf(CairnException.class)
        .hasMessageContaining("two readiness checks are named disk");
  }
}
