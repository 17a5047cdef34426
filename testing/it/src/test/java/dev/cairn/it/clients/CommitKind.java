package dev.cairn.it.clients;

import static dev.cairn.it.clients.Step.COMMIT_PRIMARY;
import static dev.cairn.it.clients.Step.COMMIT_SECONDARY;
import static dev.cairn.it.clients.Step.LOCK_PRIMARY;
import static dev.cairn.it.clients.Step.LOCK_SECONDARY;
import static dev.cairn.it.clients.Step.PREWRITE_PRIMARY;
import static dev.cairn.it.clients.Step.PREWRITE_SECONDARY;

import com.google.common.collect.Sets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// A way to commit. Its name is also a call of [ClientDriver].
enum CommitKind {
  ONE_PHASE(Protocol.ONE_PHASE, false),
  ASYNC(Protocol.ASYNC, false),
  TWO_PHASE(Protocol.TWO_PHASE, false),
  /// Validates a read before it commits.
  SERIALIZABLE(Protocol.TWO_PHASE, false),
  /// Prewrites the primary key first, and waits for the response.
  SEQUENTIAL(Protocol.SEQUENTIAL, false),
  /// Writes its locks while it runs, and commits the secondary ones with ResolveLock.
  PIPELINED(Protocol.SEQUENTIAL, false),
  PESSIMISTIC_ONE_PHASE(Protocol.ONE_PHASE, true),
  PESSIMISTIC_ASYNC(Protocol.ASYNC, true),
  PESSIMISTIC_TWO_PHASE(Protocol.TWO_PHASE, true),
  /// Also holds a shared lock on its last key, which it does not write.
  SHARED_LOCK(Protocol.TWO_PHASE, true);

  private enum Protocol {
    ONE_PHASE,
    ASYNC,
    TWO_PHASE,
    SEQUENTIAL
  }

  private static final Set<Step> PREWRITES = Set.of(PREWRITE_PRIMARY, PREWRITE_SECONDARY);

  private final Protocol protocol;
  private final boolean isPessimistic;

  CommitKind(Protocol protocol, boolean isPessimistic) {
    this.protocol = protocol;
    this.isPessimistic = isPessimistic;
  }

  boolean isPessimistic() {
    return isPessimistic;
  }

  boolean isOnePhase() {
    return protocol == Protocol.ONE_PHASE;
  }

  boolean isAsync() {
    return protocol == Protocol.ASYNC;
  }

  /// Every set of requests that the store can have served when the client dies.
  List<Set<Step>> deaths() {
    if (!isPessimistic) {
      return deathsInCommit();
    }
    var locks = Set.of(LOCK_PRIMARY, LOCK_SECONDARY);
    var deaths = new ArrayList<>(List.of(Set.of(LOCK_PRIMARY), locks));
    deathsInCommit().forEach(served -> deaths.add(Sets.union(locks, served)));
    return deaths;
  }

  private List<Set<Step>> deathsInCommit() {
    var primary = Set.of(PREWRITE_PRIMARY);
    var secondary = Set.of(PREWRITE_SECONDARY);
    var primaryCommitted = Sets.union(PREWRITES, Set.of(COMMIT_PRIMARY));
    var secondaryCommitted = Sets.union(PREWRITES, Set.of(COMMIT_SECONDARY));
    return switch (protocol) {
      case ONE_PHASE -> List.of(primary);
      case ASYNC -> List.of(primary, secondary, PREWRITES, primaryCommitted, secondaryCommitted);
      case TWO_PHASE -> List.of(primary, secondary, PREWRITES, primaryCommitted);
      case SEQUENTIAL -> List.of(primary, PREWRITES, primaryCommitted);
    };
  }

  /// Whether these requests commit the transaction.
  boolean isCommittedBy(Set<Step> served) {
    return switch (protocol) {
      case ONE_PHASE -> served.contains(PREWRITE_PRIMARY);
      case ASYNC -> served.containsAll(PREWRITES);
      case TWO_PHASE, SEQUENTIAL -> served.contains(COMMIT_PRIMARY);
    };
  }
}
