package dev.cairn.sim.workload;

import dev.cairn.sim.check.Anomaly;
import dev.cairn.sim.check.BankChecker;
import dev.cairn.sim.check.CounterChecker;
import dev.cairn.sim.check.CycleChecker;
import dev.cairn.sim.check.IsolationModel;
import dev.cairn.sim.check.LinearizabilityChecker;
import dev.cairn.sim.check.SetChecker;
import dev.cairn.sim.check.TimestampChecker;
import dev.cairn.sim.history.ListTransaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/// The histories of all workloads of one run, and the checkers that apply to them.
final class RunHistory {
  private final RegisterRecorder recorder;
  private final List<ListTransaction> transactions = new ArrayList<>();
  private final List<BankChecker.BalanceRead> balanceReads = new ArrayList<>();
  private final Set<String> added = new TreeSet<>();
  private final Set<String> attempted = new TreeSet<>();
  private final List<String> found = new ArrayList<>();
  private final List<CounterChecker.CounterOperation> counterOperations = new ArrayList<>();
  private final List<TimestampChecker.Batch> timestamps = new ArrayList<>();
  private final EtcdHistory etcd = new EtcdHistory();
  private final TxnHistory transactional = new TxnHistory();
  private final AtomicInteger transactionNumbers = new AtomicInteger();

  RunHistory(RegisterRecorder recorder) {
    this.recorder = recorder;
  }

  RegisterRecorder recorder() {
    return recorder;
  }

  RawListAppendWorkload newListWorkload(Workload.Client client, List<String> keys) {
    return new RawListAppendWorkload(client, keys, transactions, transactionNumbers);
  }

  RawBankWorkload newBankWorkload(Workload.Client client, String key) {
    return new RawBankWorkload(client, key, balanceReads);
  }

  SetWorkload newSetWorkload(Workload.Client client) {
    return new SetWorkload(client, added, attempted);
  }

  CounterWorkload newCounterWorkload(Workload.Client client, String key) {
    return new CounterWorkload(client, key, counterOperations);
  }

  TimestampWorkload newTimestampWorkload(Workload.Client client) {
    return new TimestampWorkload(client, timestamps);
  }

  EtcdHistory etcd() {
    return etcd;
  }

  TxnHistory transactional() {
    return transactional;
  }

  /// Every element that the set may hold.
  Set<String> attempted() {
    return attempted;
  }

  /// Records an element that the final read found.
  void recordFound(String element) {
    found.add(element);
  }

  /// Returns the first anomaly of any checker. `isGraceful` means that all leader changes were
  /// planned.
  Optional<Anomaly> findAnomaly(boolean isGraceful) {
    return Stream.<Optional<Anomaly>>of(
            LinearizabilityChecker.findAnomaly(recorder.history()),
            TimestampChecker.findAnomaly(timestamps),
            etcd.findAnomaly(),
            transactional.findAnomaly(isGraceful),
            CycleChecker.findAnomaly(transactions, IsolationModel.STRICT_SERIALIZABLE),
            BankChecker.findAnomaly(balanceReads, RawBankWorkload.TOTAL),
            CounterChecker.findAnomaly(counterOperations),
            SetChecker.findAnomaly(added, attempted, found))
        .flatMap(Optional::stream)
        .findFirst();
  }
}
