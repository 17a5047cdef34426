package dev.cairn.tools.replicate;

import com.google.common.util.concurrent.Uninterruptibles;
import dev.cairn.client.error.UnavailableException;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// All copying that happens under one [Claim]: a [KeyspaceCopy] for each keyspace, and a thread
/// that copies the definitions and finds new keyspaces. Thread-safe.
final class Session implements AutoCloseable {
  private static final Duration STEP = Duration.ofMillis(20);
  private static final long DEFINITIONS_INTERVAL_NANOS = 1_000_000_000L;
  private static final long STOP_NANOS = 1_000_000_000L;

  private final Replication replication;
  private final Claim claim;
  private final boolean mayBegin;
  private final boolean replacesRawKeys;
  private final Map<String, KeyspaceCopy> copies = new ConcurrentSkipListMap<>();
  private final Worker finder;
  private volatile List<String> definitionCaveats = List.of();
  private volatile List<String> omissions = List.of();
  private volatile long definitionsTs;
  private volatile long awaitedTs;
  private volatile boolean isStopping;

  /// @param mayBegin whether an empty keyspace without progress becomes a standby
  /// @param replacesRawKeys whether raw keys that no replicator has written may be deleted
  Session(Replication replication, Claim claim, boolean mayBegin, boolean replacesRawKeys) {
    this.replication = replication;
    this.claim = claim;
    this.mayBegin = mayBegin;
    this.replacesRawKeys = replacesRawKeys;
    this.finder = new Worker("replicate-definitions", this::followDefinitions);
  }

  private void followDefinitions() {
    var definitions = new DefinitionCopy(replication, claim);
    while (true) {
      long awaited = awaitedTs;
      long due = System.nanoTime() + DEFINITIONS_INTERVAL_NANOS;
      var result = replication.retry(() -> definitions.run(this::follow));
      definitionCaveats = result.caveats();
      omissions = result.omissions();

      definitionsTs = result.isComplete() ? awaited : 0;
      while (awaited == awaitedTs && System.nanoTime() - due < 0) {
        Worker.pause(STEP);
      }
    }
  }

  private void follow(List<String> keyspaces) {
    for (var archived : copies.keySet().stream().filter(one -> !keyspaces.contains(one)).toList()) {
      Objects.requireNonNull(copies.remove(archived)).close();
      replication.gcHold(archived).release();
    }
    var share = MemoryShare.of(replication.bufferBytes(), keyspaces.size());
    for (var keyspace : keyspaces) {
      if (!copies.containsKey(keyspace)) {
        copies.put(keyspace, new KeyspaceCopy(replication, this, keyspace, share));
      }
    }
  }

  Claim claim() {
    return claim;
  }

  boolean mayBegin() {
    return mayBegin;
  }

  boolean replacesRawKeys() {
    return replacesRawKeys;
  }

  boolean isStopping() {
    return isStopping;
  }

  /// By the standby's keyspace. Throws if the search for keyspaces has failed.
  Map<String, KeyspaceCopy> copies() {
    finder.check();
    return new TreeMap<>(copies);
  }

  /// What it cannot do in any keyspace.
  List<String> caveats() {
    return Stream.concat(claim.caveat().stream(), definitionCaveats.stream()).toList();
  }

  /// The definitions and revocations that the standby lacks.
  List<String> omissions() {
    return omissions;
  }

  /// Its caveats and omissions, and those of single keyspaces.
  Set<String> allCaveats() {
    var all = new LinkedHashSet<>(caveats());
    all.addAll(omissions);
    copies.values().forEach(copy -> all.addAll(copy.coverage().caveats()));
    return all;
  }

  /// The primary's timestamp that a cut-over waits for, or 0.
  long awaitedTs() {
    return awaitedTs;
  }

  /// Waits until the standby has everything that the primary had at `timestamp`. Throws
  /// `CairnException` if a keyspace fails, if one makes no progress for the request timeout, or
  /// after `timeout` unless that is null.
  void catchUp(long timestamp, @Nullable Duration timeout) {
    awaitedTs = timestamp;
    long start = System.nanoTime();
    var timers = new HashMap<String, CatchUpTimer>();
    while (definitionsTs != timestamp
        || !copies().values().stream().allMatch(copy -> copy.hasReached(timestamp))) {
      copies().values().forEach(this::requireRunning);
      boolean isStuck = definitionsTs != timestamp || timeout != null;
      var limit = timeout == null ? replication.primary().connection().timeout() : timeout;
      if (isStuck && System.nanoTime() - start > limit.toNanos()) {
        throw new UnavailableException(
            "the standby has not caught up within %d s: %s"
                .formatted(limit.toSeconds(), describeDelay(timestamp)),
            null);
      }
      long now = System.nanoTime();
      copies()
          .forEach((keyspace, copy) -> {
            var timer = timers.computeIfAbsent(keyspace, _ -> new CatchUpTimer(timestamp, now));
            if (timer.observe(copy.latest(), now).compareTo(limit) > 0) {
              throw new UnavailableException(
                  "the standby has made no progress for %d s: %s. Remove the obstacle or raise --timeout, or use --force if the primary is lost"
                      .formatted(limit.toSeconds(), describeDelay(timestamp)),
                  null);
            }
          });
      Worker.pause(STEP);
    }
  }

  private void requireRunning(KeyspaceCopy copy) {
    if (copy.hasEnded() || copy.needsNewToken()) {
      claim.requireCurrent();
      copy.check();
      throw copy.needsNewToken()
          ? new UnavailableException("the standby has not answered a request for raw keys", null)
          : Standby.noStandby();
    }
  }

  private String describeDelay(long timestamp) {
    for (var entry : copies().entrySet()) {
      var state = entry.getValue().latest();
      if (state != null && !state.hasReached(timestamp)) {
        return new StandbyStatus(state, replication.standby().timestamp()).describe()
            + replication.standby().label(entry.getKey());
      }
    }
    return omissions.isEmpty() ? "it has not begun" : String.join("; ", omissions);
  }

  /// Gives the transactions in progress a moment, since an interrupted one leaves its locks.
  @Override
  public void close() {
    isStopping = true;
    finder.close();
    long due = System.nanoTime() + STOP_NANOS;
    while (System.nanoTime() - due < 0
        && !copies.values().stream().allMatch(KeyspaceCopy::hasEnded)) {
      Uninterruptibles.sleepUninterruptibly(STEP);
    }
    copies.values().forEach(KeyspaceCopy::close);
  }
}
