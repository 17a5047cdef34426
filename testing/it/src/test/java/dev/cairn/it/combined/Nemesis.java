package dev.cairn.it.combined;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.cairn.base.error.CairnException;
import dev.cairn.client.routing.KeyCodec;
import dev.cairn.it.cluster.DiskFaults;
import dev.cairn.it.cluster.Member;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.it.combined.Break.Timing;
import dev.cairn.it.hosts.Network;
import dev.cairn.it.load.Load;
import dev.cairn.it.load.Progress;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Injects faults into leaders. A fault lasts until another server leads and every workload has
/// made progress, so a slow machine makes the run longer, not weaker.
final class Nemesis {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(300);
  private static final List<ByteString> BUSY_KEYS =
      List.of(
          SecuredSite.stored(KeyCodec.raw(Keyspace.SHARED.id()), Registers.RAW + "1/0"),
          SecuredSite.stored(KeyCodec.txn(Keyspace.SHARED.id()), Bank.MAIN.splitKey()));

  private static final ByteString BREAK_KEY =
      SecuredSite.stored(KeyCodec.txn(Keyspace.FOLLOWED.id()), Break.PREFIX);

  /// A fault of a store, and one of PD's leader at the same time.
  record Round(Fault store, @Nullable Fault pd) {}

  private final Network network;
  private final SecuredSite cluster;
  private final RealCluster servers;
  private final AllFeaturesLoad load;
  private final Progress progress;
  private final SplittableRandom random;
  private final Set<Member> killed = new HashSet<>();

  Nemesis(
      Network network,
      SecuredSite cluster,
      AllFeaturesLoad load,
      Progress progress,
      SplittableRandom random) {
    this.network = network;
    this.cluster = cluster;
    this.servers = cluster.servers();
    this.load = load;
    this.progress = progress;
    this.random = random;
    for (var fault : Fault.values()) {
      progress.expect(event("store", fault));
      if (fault.appliesToPd()) {
        progress.expect(event("PD", fault));
      }
    }
  }

  private static String event(String victim, Fault fault) {
    return "faults: " + victim + " " + fault;
  }

  /// Rounds with every fault once for a store and once for PD, in random order and pairs.
  List<Round> drawRounds() {
    var ofPd = new ArrayList<>(List.of(Fault.values()));
    Collections.shuffle(ofPd, random);
    var rounds = new ArrayList<Round>();
    for (var fault : Fault.values()) {
      var pd = ofPd.removeLast();
      rounds.add(new Round(fault, pd.appliesToPd() ? pd : null));
    }
    Collections.shuffle(rounds, random);
    return rounds;
  }

  /// Runs a round, and in it the next break in history if that is ready.
  void runWithBreak(Round round, Breaks breaks) throws IOException {
    // PD ends the break of a killed store only after 30 s without a change of its own leader.
    if (breaks.isOverdue()) {
      awaitEnd(breaks);
    }
    if (breaks.ready().filter(next -> next.timing() == Timing.WITH_FAULT).isEmpty()) {
      run(round, drawKey(), () -> {}, victim -> breakAfterFailover(breaks, victim));
      return;
    }
    var lead = Duration.ofMillis(random.nextInt(150));
    Runnable start =
        () -> {
          breaks.start(Timing.WITH_FAULT);
          Load.sleep(lead);
        };
    run(round, BREAK_KEY, start, _ -> {});
  }

  private void breakAfterFailover(Breaks breaks, Member victim) {
    var next = breaks.ready();
    if (next.isEmpty()) {
      return;
    }
    if (next.get().kind() != Break.Kind.DELETION) {
      breaks.start(Timing.AFTER_FAILOVER);
      Load.sleep(Duration.ofMillis(random.nextInt(1_000)));
    } else if (!leader(BREAK_KEY).equals(victim)) {
      // The log backup needs this leader until the deletion is flushed.
      breaks.start(Timing.AFTER_FAILOVER);
      awaitEnd(breaks);
    }
  }

  /// Waits until no break is running.
  void awaitEnd(Breaks breaks) {
    await("the end of a break", () -> breaks, _ -> !breaks.isRunning());
  }

  /// Runs a round without a break, and `meanwhile` once the cluster has failed over.
  void run(Round round, Runnable meanwhile) throws IOException {
    run(round, drawKey(), () -> {}, _ -> meanwhile.run());
  }

  private ByteString drawKey() {
    return BUSY_KEYS.get(random.nextInt(BUSY_KEYS.size()));
  }

  private Member leader(ByteString key) {
    return await("a Region leader", () -> cluster.regionLeader(key), Optional::isPresent)
        .orElseThrow();
  }

  /// Injects the faults into the leaders of PD and of `key`, and repairs them.
  ///
  /// @param meanwhile gets the faulty store once the cluster has failed over
  private void run(Round round, ByteString key, Runnable justBefore, Consumer<Member> meanwhile)
      throws IOException {
    var store = leader(key);
    var pd = servers.awaitPdLeader();
    Log.info(round + " on " + store.name() + (round.pd() == null ? "" : " and " + pd.name()));
    justBefore.run();
    inject(round.store(), store);
    if (round.pd() != null) {
      Load.sleep(Duration.ofMillis(random.nextInt(2_000)));
      inject(round.pd(), pd);
    }

    // Without PD, a store may keep its leaders.
    if (round.store() != Fault.WITHOUT_PD) {
      await(
          "another leader than " + store.name(),
          () -> cluster.regionLeader(key),
          leader -> leader.isPresent() && !leader.get().equals(store));
    }
    if (round.pd() != null) {
      awaitOtherPdLeader(pd);
    }
    Log.info("failed over");
    Load.sleep(Duration.ofMillis(random.nextInt(2_000)));
    awaitProgress();
    meanwhile.accept(store);

    Log.info("repairing");
    network.heal();
    repair(round.store(), store);
    progress.count(event("store", round.store()));
    if (round.pd() != null) {
      repair(round.pd(), pd);
      progress.count(event("PD", round.pd()));
    }
    servers.awaitReady();
  }

  private void awaitOtherPdLeader(Member old) {
    var witness = servers.pds().stream().filter(pd -> !pd.equals(old)).findFirst().orElseThrow();
    await(
        "another PD leader than " + old.name(),
        () -> witness.get("/pd/api/v1/leader"),
        leader -> leader.status() == 200 && !leader.body().contains('"' + old.name() + '"'));
  }

  private void inject(Fault fault, Member victim) throws IOException {
    assertHealthy();
    var host = network.hostOf(victim);
    var others = network.hosts().stream().filter(other -> !other.equals(host)).toList();
    switch (fault) {
      case KILL -> {
        killed.add(victim);
        victim.process().kill();
      }
      case FREEZE -> victim.process().pause();
      case PARTITION -> others.forEach(other -> network.cut(host, other));
      case CANNOT_SEND -> others.forEach(other -> network.drop(host, other));
      case CANNOT_RECEIVE -> others.forEach(other -> network.drop(other, host));
      case ISOLATION -> network.isolate(host);
      case WITHOUT_PD -> servers.pds().forEach(pd -> network.cut(host, network.hostOf(pd)));
      case HUNG_DISK -> Files.writeString(DiskFaults.flag(victim), "all");
    }
  }

  private void repair(Fault fault, Member victim) throws IOException {
    switch (fault) {
      case KILL -> {
        victim.process().start();
        killed.remove(victim);
      }
      case FREEZE -> victim.process().resume();
      case HUNG_DISK -> Files.delete(DiskFaults.flag(victim));
      case PARTITION, CANNOT_SEND, CANNOT_RECEIVE, ISOLATION, WITHOUT_PD -> {}
    }
  }

  /// Waits until every workload has completed another step.
  void awaitProgress() {
    var before = progress.counts();
    await("progress of every workload", () -> progress.stalledSince(before), List::isEmpty);
  }

  /// Repeats a query until its result is accepted. Fails at once if [#assertHealthy] does.
  <T> T await(String what, Callable<T> query, Predicate<T> isAccepted) {
    return RealCluster.awaiting(what)
        .pollInterval(POLL_INTERVAL)
        .failFast(this::assertHealthy)
        .ignoreExceptionsInstanceOf(CairnException.class)
        .until(query, isAccepted);
  }

  /// Fails if the load has failed, or a server has exited by itself.
  void assertHealthy() {
    load.check();
    assertThat(servers.members())
        .filteredOn(member -> !member.process().isAlive() && !killed.contains(member))
        .extracting(Member::name)
        .as("servers that exited by themselves")
        .isEmpty();
  }
}
