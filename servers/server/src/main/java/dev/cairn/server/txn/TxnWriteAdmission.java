package dev.cairn.server.txn;

import dev.cairn.base.env.Loops;
import dev.cairn.base.format.FormatGate;
import dev.cairn.base.format.FormatLevel;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.mvcc.TxnScheduler;
import dev.cairn.mvcc.command.Command;
import dev.cairn.server.admission.MemoryQuota;
import org.jspecify.annotations.Nullable;

/// Holds what the handlers of transactional writes share, and checks the format level.
///
/// @param pool runs commands that scan a whole Region for locks
/// @param guard rejects timestamps ahead of PD
record TxnWriteAdmission(
    TxnScheduler transactions,
    MemoryQuota quota,
    TxnRules rules,
    Loops.Pool pool,
    MaxTsGuard guard,
    FormatGate format,
    TxnDecider decider) {
  /// Returns an error message if the command needs a format above the target level.
  @Nullable String validateFormat(Command<?> command) {
    return command.createsSharedLock() && !format.target().includes(FormatLevel.LEVEL_2)
        ? "shared locks need format level 2, but the cluster is at level "
            + format.active()
            + "; upgrade all members and release any hold (see cairn ctl format-level)"
        : null;
  }

  /// Returns ServerIsBusy if the command needs a format level that is not active yet.
  @Nullable RegionError awaitedFormat(Command<?> command) {
    return command.createsSharedLock() && !format.allows(FormatLevel.LEVEL_2)
        ? RegionError.ServerBusy.awaiting(FormatLevel.LEVEL_2)
        : null;
  }
}
