package dev.cairn.sim.workload;

import dev.cairn.sim.check.BankCheck;
import dev.cairn.sim.check.Complaint;
import dev.cairn.sim.check.CounterCheck;
import dev.cairn.sim.check.Cycles;
import dev.cairn.sim.check.Isolation;
import dev.cairn.sim.check.Linearizability;
import dev.cairn.sim.check.SetCheck;
import dev.cairn.sim.check.TimestampCheck;
import dev.cairn.sim.history.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/// The histories of all workloads of one run, and the checkers that apply to them.
final class Evidence {
  private final Recorder recorder;
  private final List<Transaction> transactions = new ArrayList<>();
  private final List<BankCheck.Sight> sights = new ArrayList<>();
  private final Set<String> added = new TreeSet<>();
  private final Set<String> attempted = new TreeSet<>();
  private final List<String> found = new ArrayList<>();
  private final List<CounterCheck.Act> counted = new ArrayList<>();
  private final List<TimestampCheck.Batch> timestamps = new ArrayList<>();
  private final EtcdEvidence etcd = new EtcdEvidence();
  private final TxnEvidence transactional = new TxnEvidence();
  private final AtomicInteger transactionNumbers = new AtomicInteger();

  Evidence(Recorder recorder) {
    this.recorder = recorder;
  }

  Recorder recorder() {
    return recorder;
  }

  AppendLists lists(Workload.Client client, List<String> keys) {
    return new AppendLists(client, keys, transactions, transactionNumbers);
  }

  Bank bank(Workload.Client client, String key) {
    return new Bank(client, key, sights);
  }

  GrowingSet set(Workload.Client client) {
    return new GrowingSet(client, added, attempted);
  }

  Counter counter(Workload.Client client, String key) {
    return new Counter(client, key, counted);
  }

  Timestamps timestamps(Workload.Client client) {
    return new Timestamps(client, timestamps);
  }

  EtcdEvidence etcd() {
    return etcd;
  }

  TxnEvidence transactional() {
    return transactional;
  }

  /// Every element that the set may hold.
  Set<String> attempted() {
    return attempted;
  }

  /// Records an element that the final read found.
  void found(String element) {
    found.add(element);
  }

  /// Returns the first anomaly of any checker. `isCalm` means that all leader changes were planned.
  Optional<Complaint> complaint(boolean isCalm) {
    return Stream.<Optional<Complaint>>of(
            Linearizability.complain(recorder.history()),
            TimestampCheck.complain(timestamps),
            etcd.complaint(),
            transactional.complaint(isCalm),
            Cycles.complain(transactions, Isolation.STRICT_SERIALIZABLE),
            BankCheck.complain(sights, Bank.TOTAL),
            CounterCheck.complain(counted),
            SetCheck.complain(added, attempted, found))
        .flatMap(Optional::stream)
        .findFirst();
  }
}
