package dev.cairn.sim.workload;

import dev.cairn.sim.check.BankCheck;
import dev.cairn.sim.check.Complaint;
import dev.cairn.sim.check.Cycles;
import dev.cairn.sim.check.Isolation;
import dev.cairn.sim.check.LockCheck;
import dev.cairn.sim.history.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/// The histories of the transactional workloads of one run.
final class TxnEvidence {
  private final List<BankCheck.Sight> sights = new ArrayList<>();
  private final List<Transaction> lists = new ArrayList<>();
  private final List<Transaction> lockedLists = new ArrayList<>();
  private final List<LockCheck.Refusal> refusals = new ArrayList<>();
  private final AtomicInteger numbers = new AtomicInteger();

  Transfers transfers(Workload.Client client) {
    var accounts = Transfers.accounts(client.cluster().shape().regions());
    return new Transfers(client, accounts, sights);
  }

  TxnLists lists(Workload.Client client, boolean locks) {
    return new TxnLists(client, locks, locks ? lockedLists : lists, refusals, numbers);
  }

  /// The number of recorded reads and transactions.
  int size() {
    return sights.size() + lists.size() + lockedLists.size();
  }

  /// Returns the first anomaly of any checker. `isCalm` means that all leader changes were planned.
  Optional<Complaint> complaint(boolean isCalm) {
    return Stream.<Optional<Complaint>>of(
            BankCheck.complain(sights, Transfers.TOTAL),
            LockCheck.complain(isCalm ? refusals : List.of()),
            Cycles.complain(lists, Isolation.SNAPSHOT_ISOLATION),
            Cycles.complain(lockedLists, Isolation.STRICT_SERIALIZABLE))
        .flatMap(Optional::stream)
        .findFirst();
  }
}
