package dev.cairn.sim.workload;

import dev.cairn.sim.check.BankChecker.BalanceRead;
import dev.cairn.sim.history.RegisterCall;
import dev.cairn.sim.history.RegisterOutcome;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// The bank workload on a raw key. All accounts are in one value, which clients read and update by
/// compare-and-set. The first client to find the key absent creates them.
final class RawBankWorkload implements Workload {
  /// The sum of all balances.
  static final long TOTAL = 500;

  private static final int ACCOUNTS = 5;

  private final Client client;
  private final String key;
  private final List<BalanceRead> reads;
  private int transfers;

  RawBankWorkload(Client client, String key, List<BalanceRead> reads) {
    this.client = client;
    this.key = key;
    this.reads = reads;
  }

  @Override
  public void run() {
    while (!client.control().isStopped()) {
      if (client.session().run(new RegisterCall.Get(key), client.random().nextBoolean(0.3))
          instanceof RegisterOutcome.Read(var seen)) {
        seen.ifPresent(this::recordRead);
        var _ =
            client.session().run(new RegisterCall.CompareAndSet(key, seen, transfer(seen)), false);
      }
      client.think();
    }
  }

  private void recordRead(String text) {
    reads.add(new BalanceRead(client.number(), client.cluster().world().now(), parse(text)));
  }

  private String transfer(Optional<String> seen) {
    var balances = seen.map(RawBankWorkload::parse).orElseGet(RawBankWorkload::initialBalances);
    var from = "a" + client.random().nextInt(ACCOUNTS);
    var to = "a" + client.random().nextInt(ACCOUNTS);
    long amount = client.random().between(0, balances.getOrDefault(from, 0L));
    balances.merge(from, -amount, Long::sum);
    balances.merge(to, amount, Long::sum);
    // The suffix makes each value unique, which prevents ABA in compare-and-set.
    return format(balances) + "#" + client.number() + "-" + transfers++;
  }

  private static Map<String, Long> initialBalances() {
    var balances = new TreeMap<String, Long>();
    for (int i = 0; i < ACCOUNTS; i++) {
      balances.put("a" + i, TOTAL / ACCOUNTS);
    }
    return balances;
  }

  private static Map<String, Long> parse(String text) {
    var balances = new TreeMap<String, Long>();
    for (String one : text.substring(0, text.indexOf('#')).split(";", -1)) {
      int equals = one.indexOf('=');
      balances.put(one.substring(0, equals), Long.valueOf(one.substring(equals + 1)));
    }
    return balances;
  }

  private static String format(Map<String, Long> balances) {
    return String.join(
        ";", balances.entrySet().stream().map(one -> one.getKey() + "=" + one.getValue()).toList());
  }
}
