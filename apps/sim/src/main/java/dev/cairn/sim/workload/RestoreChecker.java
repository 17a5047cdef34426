package dev.cairn.sim.workload;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.cairn.backup.format.BackupRecord;
import dev.cairn.backup.restore.RestoreSource;
import dev.cairn.mvcc.record.StoredKeys;
import dev.cairn.sim.check.Anomaly;
import dev.cairn.sim.check.BreakKeyHistory;
import dev.cairn.sim.check.CommitHistory;
import dev.cairn.sim.check.RawWriteHistory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/// Compares the state that one restore yields with the clients' histories.
final class RestoreChecker {
  private static final String INVARIANT = "the restored state equals the history";
  private static final int EVIDENCE_MAX = 10;

  private final long ts;
  private final Map<String, String> versions = new TreeMap<>();
  private final Map<String, String> raw = new TreeMap<>();
  private final Map<String, String> breakKeys = new TreeMap<>();
  private final String breakPrefix;
  private final List<String> problems = new ArrayList<>();

  /// @param breakPrefix that of the keys that breaks in history change
  RestoreChecker(RestoreSource source, String breakPrefix) {
    this.breakPrefix = breakPrefix;
    this.ts = source.timestamp();
    source.parts().forEach(part -> source.read(part, records -> records.forEach(this::add)));
  }

  private void add(BackupRecord record) {
    if (record instanceof BackupRecord.Version(var key, _, var value, _, _) && value != null) {
      byte[] name = StoredKeys.clientKey(key);
      add(new String(name, UTF_8).startsWith(breakPrefix) ? breakKeys : versions, name, value);
    } else if (record instanceof BackupRecord.Raw(_, var key, var value) && value != null) {
      add(raw, key.bytes(), value);
    } else {
      problems.add("a deletion is restored: " + record);
    }
  }

  private void add(Map<String, String> pairs, byte[] key, byte[] value) {
    var name = new String(key, UTF_8);
    if (pairs.put(name, new String(value, UTF_8)) != null) {
      problems.add(name + " is restored twice");
    }
  }

  /// The bank's accounts must have their total, and all other keys the values of the history.
  void checkTransactions(CommitHistory history, List<String> accounts) {
    var others = new TreeMap<>(versions);
    var balances = accounts.stream().filter(versions::containsKey).map(others::remove).toList();
    if (!balances.isEmpty()
        && balances.stream().mapToLong(Long::parseLong).sum() != TxnBankWorkload.TOTAL) {
      problems.add("the balances " + balances + " do not add up to " + TxnBankWorkload.TOTAL);
    }
    compare(others, history.keys(), key -> history.valuesAt(key, ts));
  }

  void checkBreakKeys(BreakKeyHistory history) {
    compare(breakKeys, history.keys(), key -> history.valuesAt(key, ts));
  }

  /// Checks only the keys in `expected`.
  void checkBreakKeysEqual(Map<String, Optional<String>> expected) {
    var restored = new TreeMap<>(breakKeys);
    restored.keySet().retainAll(expected.keySet());
    compare(
        restored, expected.keySet(), key -> Set.of(expected.getOrDefault(key, Optional.empty())));
  }

  void checkRaw(RawWriteHistory history) {
    compare(raw, history.keys(), key -> history.valuesAt(key, ts));
  }

  void checkRawEquals(Map<String, Optional<String>> expected) {
    compare(raw, expected.keySet(), key -> Set.of(expected.getOrDefault(key, Optional.empty())));
  }

  private void compare(
      Map<String, String> restored,
      Set<String> written,
      Function<String, Set<Optional<String>>> allowed) {
    var keys = new TreeSet<>(written);
    keys.addAll(restored.keySet());
    for (var key : keys) {
      var value = Optional.ofNullable(restored.get(key));
      if (!allowed.apply(key).contains(value)) {
        problems.add(mismatch(key, value, allowed.apply(key)));
      }
    }
  }

  static String mismatch(String key, Optional<String> value, Set<Optional<String>> allowed) {
    var expected = allowed.stream().map(RestoreChecker::describe).distinct().toList();
    return key + " has " + describe(value) + " instead of " + String.join(" or ", expected);
  }

  private static String describe(Optional<String> value) {
    return value.map(text -> text.replaceFirst("\\.+$", "...")).orElse("nothing");
  }

  /// What the checks have found. `storage` describes the state of the storage that was restored.
  Optional<Anomaly> anomaly(String storage) {
    return problems.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new Anomaly(
                INVARIANT,
                "a restore to " + ts + " from " + storage + " is wrong",
                problems.stream().limit(EVIDENCE_MAX).toList()));
  }
}
