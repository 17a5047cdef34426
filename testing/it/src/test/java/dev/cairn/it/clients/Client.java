package dev.cairn.it.clients;

import static dev.cairn.it.clients.CommitKind.ASYNC;
import static dev.cairn.it.clients.CommitKind.PESSIMISTIC_ASYNC;
import static dev.cairn.it.clients.CommitKind.PESSIMISTIC_TWO_PHASE;
import static dev.cairn.it.clients.CommitKind.PIPELINED;
import static dev.cairn.it.clients.CommitKind.SEQUENTIAL;
import static dev.cairn.it.clients.CommitKind.SERIALIZABLE;
import static dev.cairn.it.clients.CommitKind.SHARED_LOCK;
import static dev.cairn.it.clients.CommitKind.TWO_PHASE;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/// The client libraries.
enum Client {
  /// The first, because its locks take longest to expire.
  PYTHON,
  CAIRN,
  GO,
  /// The last, because its scans have no end and would resolve the locks of later clients' cases.
  JAVA;

  /// Every way in which it can commit.
  Set<CommitKind> commitKinds(boolean isApiV2) {
    return switch (this) {
      case PYTHON -> EnumSet.of(TWO_PHASE, PESSIMISTIC_TWO_PHASE);
      case CAIRN -> EnumSet.complementOf(EnumSet.of(SEQUENTIAL, SHARED_LOCK));
      // It adds no keyspace to the keys of a flush.
      case GO ->
          EnumSet.complementOf(
              isApiV2
                  ? EnumSet.of(SEQUENTIAL, SERIALIZABLE, PIPELINED)
                  : EnumSet.of(SEQUENTIAL, SERIALIZABLE));
      case JAVA -> EnumSet.of(SEQUENTIAL);
    };
  }

  /// Its default kinds of optimistic and pessimistic commit.
  List<CommitKind> writes() {
    return switch (this) {
      case PYTHON, GO -> List.of(TWO_PHASE, PESSIMISTIC_TWO_PHASE);
      case CAIRN -> List.of(ASYNC, PESSIMISTIC_ASYNC);
      case JAVA -> List.of(SEQUENTIAL);
    };
  }
}
