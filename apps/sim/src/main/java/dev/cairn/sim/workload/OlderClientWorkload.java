package dev.cairn.sim.workload;

import dev.cairn.client.txn.CommitOutcome;
import dev.cairn.sim.check.Anomaly;
import dev.cairn.sim.check.BankChecker.BalanceRead;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Writes a growing number to keys in several Regions, and leaves the locks behind as a process
/// does that ends after its commit. An [OlderReader] then reads those keys, and the bank's
/// accounts.
final class OlderClientWorkload implements Workload {
  private static final String INVARIANT = "an older client reads every acknowledged commit, whole";

  private final Client client;
  private final List<String> accounts;
  private final List<String> keys;
  private final List<BalanceRead> balanceReads;
  private final List<Anomaly> anomalies;
  private final SimTxnCluster abandoning;
  private final OlderReader reader;
  private long written;
  private long acknowledged;

  OlderClientWorkload(Client client, List<BalanceRead> balanceReads, List<Anomaly> anomalies) {
    this.client = client;
    this.accounts = TxnBankWorkload.accounts(client.cluster().topology().regions());
    this.keys = accounts.stream().map(key -> key + "/abandoned" + client.number()).toList();
    this.balanceReads = balanceReads;
    this.anomalies = anomalies;
    this.abandoning = new SimTxnCluster(client, false);
    abandoning.dropBackgroundTasks();
    this.reader = new OlderReader(client);
  }

  @Override
  public void run() {
    while (!client.control().isStopped()) {
      var _ = SimTxnClient.attempt(this::write);
      reader.read(client.random().nextBoolean(0.5) ? keys : keys.reversed()).ifPresent(this::check);
      reader
          .read(accounts)
          .filter(balances -> !balances.isEmpty())
          .map(found -> new BalanceRead(client.number(), client.cluster().world().now(), found))
          .ifPresent(balanceReads::add);
      client.think();
    }
  }

  private boolean write() {
    // Each client draws its own commit protocol.
    var transaction = new SimTxnClient(client, abandoning).transactions().begin();
    var value = SimTxnClient.bytes(Long.toString(++written));
    keys.forEach(key -> transaction.put(SimTxnClient.bytes(key), value));
    if (transaction.commit() instanceof CommitOutcome.Committed) {
      acknowledged = written;
    }
    return true;
  }

  private void check(Map<String, Long> values) {
    var seen = Set.copyOf(keys.stream().map(key -> values.getOrDefault(key, 0L)).toList());
    if (seen.size() > 1 || seen.iterator().next() < acknowledged) {
      anomalies.add(
          new Anomaly(
              INVARIANT,
              "client %d committed %d, and then read other numbers at %.3f s"
                  .formatted(client.number(), acknowledged, client.cluster().world().now() / 1e9),
              List.of(values.toString())));
    }
  }
}
