package dev.cairn.sim.workload;

import dev.cairn.sim.check.AbortChecker;
import dev.cairn.sim.check.Anomaly;
import dev.cairn.sim.check.BankChecker;
import dev.cairn.sim.check.CycleChecker;
import dev.cairn.sim.check.IsolationModel;
import dev.cairn.sim.check.LockLossChecker;
import dev.cairn.sim.history.ListTransaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The histories of the transactional workloads of one run.
final class TxnHistory {
  private final List<BankChecker.BalanceRead> balanceReads = new ArrayList<>();
  private final List<ListTransaction> lists = new ArrayList<>();
  private final List<ListTransaction> serializableLists = new ArrayList<>();
  private final List<LockLossChecker.LockLoss> lockLosses = new ArrayList<>();
  private final List<Anomaly> olderClientAnomalies = new ArrayList<>();
  private final AtomicInteger numbers = new AtomicInteger();

  TxnBankWorkload newBankWorkload(Workload.Client client) {
    return newBankWorkload(client, null);
  }

  /// `aborts` gets the outcomes of its commits.
  TxnBankWorkload newBankWorkload(Workload.Client client, @Nullable AbortChecker aborts) {
    var accounts = TxnBankWorkload.accounts(client.cluster().topology().regions());
    return new TxnBankWorkload(client, accounts, balanceReads, aborts);
  }

  TxnListAppendWorkload newListWorkload(Workload.Client client, boolean pessimistic) {
    return new TxnListAppendWorkload(
        client, pessimistic, pessimistic ? serializableLists : lists, lockLosses, numbers);
  }

  OlderClientWorkload newOlderClientWorkload(Workload.Client client) {
    return new OlderClientWorkload(client, balanceReads, olderClientAnomalies);
  }

  SerializableWorkload newSerializableWorkload(Workload.Client client) {
    return new SerializableWorkload(client, serializableLists, numbers);
  }

  HotKeyWorkload newHotKeyWorkload(Workload.Client client, boolean isSerializable) {
    return new HotKeyWorkload(
        client, isSerializable, isSerializable ? serializableLists : lists, numbers);
  }

  /// The number of recorded reads and transactions.
  int size() {
    return balanceReads.size() + lists.size() + serializableLists.size();
  }

  /// Returns the first anomaly of any checker. `isGraceful` means that all leader changes were
  /// planned.
  Optional<Anomaly> findAnomaly(boolean isGraceful) {
    return Stream.<Optional<Anomaly>>of(
            BankChecker.findAnomaly(balanceReads, TxnBankWorkload.TOTAL),
            olderClientAnomalies.stream().findFirst(),
            LockLossChecker.findAnomaly(isGraceful ? lockLosses : List.of()),
            CycleChecker.findAnomaly(lists, IsolationModel.SNAPSHOT_ISOLATION),
            CycleChecker.findAnomaly(serializableLists, IsolationModel.STRICT_SERIALIZABLE))
        .flatMap(Optional::stream)
        .findFirst();
  }
}
