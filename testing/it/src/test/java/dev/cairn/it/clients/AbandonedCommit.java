package dev.cairn.it.clients;

import dev.cairn.it.cluster.TestSize;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// One case of the matrix: `writer` dies in a commit, and `survivor` is the first to use its keys.
///
/// @param served the requests that reach the store
/// @param firstCall the name of the survivor's first [Call]
record AbandonedCommit(
    int id, Client writer, CommitKind kind, Set<Step> served, Client survivor, String firstCall) {
  /// Separates the Region of the primary keys from that of the others.
  static final String SPLIT_KEY = "n";

  static final String OLD_VALUE = "old";

  /// Too long to be stored in a lock.
  static final String NEW_VALUE = "new" + ".".repeat(300);

  private static final List<String> READS = List.of("GET", "BATCH_GET", "SCAN");

  private record Death(Client writer, CommitKind kind, Set<Step> served) {}

  /// The cases for these clients, with their keys in the order of the survivors. Each survivor
  /// meets each death with one kind of write and one kind of read, and in the soak tier with all.
  static List<AbandonedCommit> all(List<Client> clients, boolean isApiV2) {
    var deaths = new ArrayList<Death>();
    for (var writer : clients) {
      for (var kind : writer.commitKinds(isApiV2)) {
        kind.deaths().forEach(served -> deaths.add(new Death(writer, kind, served)));
      }
    }
    var cases = new ArrayList<AbandonedCommit>();
    for (var survivor : clients) {
      addCases(deaths, survivor, survivor.writes().stream().map(Enum::name).toList(), cases);
      addCases(deaths, survivor, READS, cases);
    }
    return cases;
  }

  private static void addCases(
      List<Death> deaths, Client survivor, List<String> calls, List<AbandonedCommit> cases) {
    int stride = TestSize.of(calls.size(), 1);
    for (int call = 0; call < calls.size(); call++) {
      for (int i = call % stride; i < deaths.size(); i += stride) {
        var death = deaths.get(i);
        cases.add(
            new AbandonedCommit(
                cases.size(), death.writer, death.kind, death.served, survivor, calls.get(call)));
      }
    }
  }

  /// The primary key is the first.
  List<String> keys() {
    var primary = "a/%05d".formatted(id);
    var secondary = (kind.isOnePhase() ? "a/%05d/2" : "z/%05d").formatted(id);
    return kind == CommitKind.SHARED_LOCK
        ? List.of(primary, secondary, secondary + "/shared")
        : List.of(primary, secondary);
  }

  boolean isCommitted() {
    return kind.isCommittedBy(served);
  }

  /// The values of the keys after the writer's death.
  List<String> values() {
    var value = isCommitted() ? NEW_VALUE : OLD_VALUE;
    return kind == CommitKind.SHARED_LOCK
        ? List.of(value, value, OLD_VALUE)
        : List.of(value, value);
  }

  boolean survivorReadsFirst() {
    return READS.contains(firstCall);
  }

  @Override
  public String toString() {
    return "%s: %s dies in %s after %s, then %s calls %s"
        .formatted(keys().getFirst(), writer, kind, new TreeSet<>(served), survivor, firstCall);
  }
}
