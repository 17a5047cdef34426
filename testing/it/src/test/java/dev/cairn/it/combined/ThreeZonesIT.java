package dev.cairn.it.combined;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.MemComparable;
import dev.cairn.client.CairnClient;
import dev.cairn.client.Range;
import dev.cairn.client.error.ConflictException;
import dev.cairn.client.error.UnavailableException;
import dev.cairn.client.error.UndeterminedException;
import dev.cairn.client.policy.BreakerState;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.it.hosts.HostPlacement;
import dev.cairn.it.hosts.NetworkExtension;
import dev.cairn.it.hosts.Zones;
import dev.cairn.it.load.Load;
import dev.cairn.rpc.placement.PdClient;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Three zones that are 2, 30 and 60 ms apart, with jitter and 1% loss. The leaders prefer zone 1,
/// and the client is in zone 0.
@Tag("soak")
final class ThreeZonesIT {
  @RegisterExtension static final NetworkExtension HOSTS = new NetworkExtension();

  private static final int PREFERRED = 1;
  private static final int CALLERS = 12;
  private static final Duration QUIET_TIME =
      Duration.ofMinutes(Long.getLong("it.zones.minutes", 20));
  private static final Pattern DISRUPTION =
      Pattern.compile(
          "role=\"?CANDIDATE|QUORUM_SILENT|evict-\\w+-store|store failed its health checks");

  private final History history = new History();
  private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
  private final AtomicLong longestPauseNanos = new AtomicLong();
  private final AtomicLongArray calls = new AtomicLongArray(CALLERS);
  private volatile boolean hasOpenedBreaker;

  @AutoClose
  private final RealCluster cluster =
      RealCluster.withStores(3)
          .pds(3)
          .on(new HostPlacement(HOSTS.network()))
          .pdSettings("replication.location-labels=zone", "replication.leader-zone=z" + PREFERRED)
          .storeFlags(name -> List.of("--labels=zone=z%1$d,host=h%1$d".formatted(zoneOf(name))))
          .storeSettings("server.grpc-compression-type=gzip")
          .build();

  private static int zoneOf(String server) {
    return server.charAt(server.length() - 1) - '1';
  }

  @Test
  @Timeout(value = 40, unit = TimeUnit.MINUTES)
  void leadersStayInTheirZoneLeaveWhenItFailsAndReturn(TestReporter reporter) {
    try (var zones = new Zones(HOSTS.network(), 3, 1)) {
      start(zones);
      try (var client = CairnClient.connect(cluster.pdAddresses())) {
        try (var load = new Load()) {
          startLoad(client, load);
          assertQuiet();
          reporter.publishEntry("longest call without a fault", takeLongestPause());
          loseAndRestoreZone(zones, reporter);
          load.stop();
          load.check();
        }
        long start = History.now();
        var raw = User.names(client.raw().scan(Range.prefix(Registers.RAW)));
        var transactional =
            User.names(client.txn().snapshot().scan(Range.prefix(Registers.TRANSACTIONAL)));
        history.addRegisterScan(CALLERS, start, History.now(), Registers.RAW, raw);
        history.addRegisterScan(
            CALLERS, start, History.now(), Registers.TRANSACTIONAL, transactional);
      }
    }
    reporter.publishEntry("history", history + ", " + failures.size() + " failed calls");
    assertThat(failures)
        .allMatch(failure ->
            failure instanceof UndeterminedException || failure instanceof UnavailableException);
    assertThat(history.findAnomaly()).isEmpty();
  }

  private void start(Zones zones) {
    zones.link(0, 1, 2);
    zones.link(1, 2, 30);
    zones.link(0, 2, 60);
    cluster
        .members()
        .forEach(member -> zones.place(HOSTS.network().hostOf(member), zoneOf(member.name())));
    cluster.start();
    cluster.awaitReady();
    split();
    for (var pd : cluster.pds()) {
      RealCluster.awaiting("the label of " + pd.name())
          .untilAsserted(() ->
              cluster
                  .pd()
                  .post(
                      "/pd/api/v1/members/name/" + pd.name() + "/labels",
                      "{\"host\": \"h" + zoneOf(pd.name()) + "\"}")
                  .assertOk());
    }
    awaitLeadersInPreferredZone();
  }

  private void split() {
    var keys =
        Stream.of(
                Registers.splitKey(Registers.RAW), "s", Registers.splitKey(Registers.TRANSACTIONAL))
            .map(key -> ByteString.copyFrom(MemComparable.encode(key.getBytes(UTF_8))))
            .toList();
    try (var admin = cluster.caller().connect(RealCluster.DEADLINE)) {
      RealCluster.awaiting("the splits")
          .until(() -> PdClient.await(admin.pd().splitRegions(keys, 8, true)) > 0);
    }
  }

  private void startLoad(CairnClient client, Load load) {
    var registers = List.of(new Registers(Registers.RAW), new Registers(Registers.TRANSACTIONAL));
    for (int i = 0; i < CALLERS; i++) {
      var user =
          new User(i, Role.WRITER, client, new SplittableRandom(i), history, load.progress());
      var step = registers.get(i % 2).workload(user);
      var waitingSince = new AtomicLong(History.now());
      load.add("caller-" + i, () -> call(user, step, waitingSince));
    }
    load.start();
  }

  private void call(User user, Runnable step, AtomicLong waitingSince) {
    boolean isServed = attempt(step);
    longestPauseNanos.accumulateAndGet(History.now() - waitingSince.get(), Math::max);
    if (user.client().breakerStates().containsValue(BreakerState.OPEN)) {
      hasOpenedBreaker = true;
    }
    Load.sleep(Duration.ofMillis(user.random().nextInt(200)));
    if (isServed) {
      calls.incrementAndGet(user.number());
      waitingSince.set(History.now());
    }
  }

  private boolean attempt(Runnable step) {
    try {
      step.run();
    } catch (ConflictException _) {
      // The cluster has answered.
    } catch (RuntimeException | AssertionError failure) {
      failures.add(failure);
      return false;
    }
    return true;
  }

  private void assertQuiet() {
    var before = disruptions();
    assertThat(before).as("the first elections").isNotEmpty();
    Load.sleep(QUIET_TIME);
    assertThat(disruptions()).containsExactlyElementsOf(before);
    assertThat(hasOpenedBreaker).isFalse();
    assertThat(failures).isEmpty();
  }

  /// An eviction by a store shows as the campaign of its successor.
  private List<String> disruptions() {
    return cluster.members().stream()
        .flatMap(member -> member.process().output().lines())
        .filter(DISRUPTION.asPredicate())
        .toList();
  }

  private void loseAndRestoreZone(Zones zones, TestReporter reporter) {
    var lost = List.of(cluster.pds().get(PREFERRED), cluster.stores().get(PREFERRED));
    zones.unplug(lost.stream().map(HOSTS.network()::hostOf).toList());
    lost.forEach(member -> member.process().kill());
    awaitCallsOfEveryCaller();
    reporter.publishEntry("longest pause after the loss", takeLongestPause());
    lost.forEach(member -> zones.place(HOSTS.network().hostOf(member), PREFERRED));
    cluster.start();
    cluster.awaitReady();
    awaitLeadersInPreferredZone();
    awaitCallsOfEveryCaller();
    reporter.publishEntry("longest pause until after the return", takeLongestPause());
  }

  private String takeLongestPause() {
    return Duration.ofNanos(longestPauseNanos.getAndSet(0)).toMillis() + " ms";
  }

  private void awaitCallsOfEveryCaller() {
    var goals = IntStream.range(0, CALLERS).mapToLong(i -> calls.get(i) + 10).toArray();
    RealCluster.awaiting("more calls")
        .until(() -> IntStream.range(0, CALLERS).allMatch(i -> calls.get(i) >= goals[i]));
  }

  private void awaitLeadersInPreferredZone() {
    RealCluster.awaiting("PD's leader in its zone")
        .until(() -> zoneOf(cluster.pdLeader().name()) == PREFERRED);
    var address = cluster.stores().get(PREFERRED).address();
    RealCluster.awaiting("all Region leaders in their zone")
        .until(() ->
            cluster.pds().stream()
                .map(pd -> pd.get("/pd/api/v1/stores"))
                .filter(response -> response.status() == 200)
                .limit(1)
                .flatMap(response -> response.json().path("stores").valueStream())
                .filter(store -> store.at("/store/address").asText().equals(address))
                .anyMatch(store ->
                    store.at("/status/leader_count").equals(store.at("/status/region_count"))));
  }
}
