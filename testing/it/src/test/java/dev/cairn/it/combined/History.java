package dev.cairn.it.combined;

import dev.cairn.sim.check.Anomaly;
import dev.cairn.sim.check.BankChecker;
import dev.cairn.sim.check.BankChecker.BalanceRead;
import dev.cairn.sim.check.CommitHistory;
import dev.cairn.sim.check.LinearizabilityChecker;
import dev.cairn.sim.check.TimestampChecker;
import dev.cairn.sim.history.RegisterCall;
import dev.cairn.sim.history.RegisterOperation;
import dev.cairn.sim.history.RegisterOutcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/// What the clients of one keyspace did and saw, for the simulator's checkers. Values are the names
/// of [Values]. Thread-safe.
final class History {
  static final String SNAPSHOT_INVARIANT = "a snapshot holds the last commit before its timestamp";

  private static final long START_NANOS = System.nanoTime();

  private final List<RegisterOperation> registers = new ArrayList<>();
  private final List<Commit> commits = new ArrayList<>();
  private final List<SnapshotRead> snapshotReads = new ArrayList<>();
  private final List<BalanceRead> balanceReads = new ArrayList<>();
  private final List<TimestampChecker.Batch> timestamps = new ArrayList<>();

  /// @param ts the commit ts; if undetermined, a timestamp between its reads and its commit
  private record Commit(
      int client, long ts, boolean isUndetermined, Map<String, Optional<String>> writes) {}

  private record SnapshotRead(int client, long ts, Map<String, Optional<String>> values) {}

  /// The clock of all histories, in nanoseconds.
  static long now() {
    return System.nanoTime() - START_NANOS;
  }

  /// Records a register operation that has just ended.
  void addOperation(int client, long invokedAt, RegisterCall call, RegisterOutcome outcome) {
    boolean isUnknown = outcome instanceof RegisterOutcome.Unknown;
    addOperation(client, invokedAt, isUnknown ? RegisterOperation.NEVER : now(), call, outcome);
  }

  private synchronized void addOperation(
      int client, long invokedAt, long completedAt, RegisterCall call, RegisterOutcome outcome) {
    registers.add(
        new RegisterOperation(registers.size(), client, invokedAt, completedAt, call, outcome));
  }

  /// Records that `found` were all registers with this prefix, each at some moment in the period.
  synchronized void addRegisterScan(
      int client, long from, long until, String prefix, Map<String, String> found) {
    var keys = new TreeSet<>(found.keySet());
    registers.forEach(operation -> keys.add(operation.key()));
    for (var key : keys) {
      if (key.startsWith(prefix)) {
        var read = new RegisterOutcome.Read(Optional.ofNullable(found.get(key)));
        addOperation(client, from, until, new RegisterCall.Get(key), read);
      }
    }
  }

  synchronized void addCommitted(int client, long commitTs, Map<String, Optional<String>> writes) {
    commits.add(new Commit(client, commitTs, false, Map.copyOf(writes)));
  }

  /// Records a transaction that may have committed after `ts`, and has seen all commits up to it.
  synchronized void addUndetermined(int client, long ts, Map<String, Optional<String>> writes) {
    commits.add(new Commit(client, ts, true, Map.copyOf(writes)));
  }

  /// Records a read of `keys` at `ts`, and any other pairs that it returned.
  synchronized void addSnapshotRead(
      int client, long ts, Collection<String> keys, Map<String, String> found) {
    var values = new TreeMap<String, Optional<String>>();
    keys.forEach(key -> values.put(key, Optional.empty()));
    found.forEach((key, value) -> values.put(key, Optional.of(value)));
    snapshotReads.add(new SnapshotRead(client, ts, values));
  }

  /// Records all accounts of one bank as a snapshot showed them.
  synchronized void addBalances(int client, Map<String, Long> balances) {
    balanceReads.add(new BalanceRead(client, now(), balances));
  }

  /// Records a timestamp that PD has just returned.
  synchronized void addTimestamp(int client, long invokedAt, long ts) {
    timestamps.add(new TimestampChecker.Batch(client, invokedAt, now(), ts, 1));
  }

  /// Every key that a transaction may have written.
  synchronized Set<String> transactionalKeys() {
    return commitHistory().keys();
  }

  /// The operations on the registers with this prefix, in the order in which they ended.
  synchronized List<RegisterOperation> operations(String prefix) {
    return registers.stream().filter(operation -> operation.key().startsWith(prefix)).toList();
  }

  /// A copy to which a test can add wrong results.
  synchronized History copy() {
    var copy = new History();
    copy.registers.addAll(registers);
    copy.commits.addAll(commits);
    copy.snapshotReads.addAll(snapshotReads);
    copy.balanceReads.addAll(balanceReads);
    copy.timestamps.addAll(timestamps);
    return copy;
  }

  /// The first anomaly of any checker. No operation may be in progress.
  synchronized Optional<Anomaly> findAnomaly() {
    return BankChecker.findAnomaly(balanceReads, Bank.TOTAL)
        .or(() -> TimestampChecker.findAnomaly(timestamps))
        .or(this::findWrongSnapshot)
        .or(() -> LinearizabilityChecker.findAnomaly(registers));
  }

  private Optional<Anomaly> findWrongSnapshot() {
    var history = commitHistory();
    for (var read : snapshotReads) {
      for (var pair : read.values().entrySet()) {
        var allowed = history.valuesAt(pair.getKey(), read.ts());
        if (!allowed.contains(pair.getValue())) {
          return Optional.of(
              new Anomaly(
                  SNAPSHOT_INVARIANT,
                  "client %d read %s at %d".formatted(read.client(), pair, read.ts()),
                  List.of("possible values: " + allowed)));
        }
      }
    }
    return Optional.empty();
  }

  private CommitHistory commitHistory() {
    var history = new CommitHistory();
    for (var commit : commits) {
      if (commit.isUndetermined()) {
        history.addUndetermined(commit.ts(), commit.writes());
      } else {
        history.addCommitted(commit.ts(), commit.writes());
      }
    }
    return history;
  }

  /// Writes one line for each entry.
  synchronized void save(Path file) throws IOException {
    var lines =
        Stream.of(registers, commits, snapshotReads, balanceReads, timestamps)
            .flatMap(List::stream)
            .map(Object::toString);
    Files.write(file, lines.toList());
  }

  @Override
  public synchronized String toString() {
    return "%d register operations (%d unknown), %d commits (%d undetermined), %d snapshot reads"
        .formatted(
            registers.size(),
            registers.stream().filter(one -> one.completedAt() == RegisterOperation.NEVER).count(),
            commits.size(),
            commits.stream().filter(Commit::isUndetermined).count(),
            snapshotReads.size());
  }
}
