package dev.cairn.sim.workload;

import dev.cairn.client.KvReader;
import dev.cairn.client.KvTransaction;
import dev.cairn.sim.check.SagaChecker.Operation;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The data of the saga workload's participants. Every step but the last debits an account, and the
/// last credits the sum; in TCC it does so when it is confirmed. Each operation also appends itself
/// to the effects of its run.
final class SagaBank {
  private static final long OPENING_BALANCE = 100;

  private final List<String> accounts;

  SagaBank(int regions) {
    this.accounts = TxnBankWorkload.accounts(regions);
  }

  List<String> accounts() {
    return accounts;
  }

  long total() {
    return OPENING_BALANCE * accounts.size();
  }

  void perform(KvTransaction transaction, SagaPlan plan, Operation operation, int step) {
    var before = transaction.get(effectsKey(plan)).map(effects -> effects + " ").orElse("");
    transaction.put(effectsKey(plan), before + operation.at(step));
    long change = change(plan, operation, step);
    if (change != 0) {
      var account = plan.accounts.get(step);
      // A lock makes the transaction pessimistic, which must not weaken the barrier.
      var stored =
          plan.amount % 4 == 0 ? transaction.getForUpdate(account) : transaction.get(account);
      long balance = stored.map(Long::parseLong).orElse(OPENING_BALANCE);
      transaction.put(account, Long.toString(balance + change));
    }
  }

  private static long change(SagaPlan plan, Operation operation, int step) {
    int last = SagaCrashPoint.STEPS - 1;
    long amount = step == last ? last * plan.amount : -plan.amount;
    if (plan.isTcc && step == last) {
      return operation == Operation.CONFIRM ? amount : 0;
    }
    return switch (operation) {
      case APPLY -> amount;
      case CONFIRM -> 0;
      case CANCEL -> -amount;
    };
  }

  List<String> effects(KvReader reader, SagaPlan plan) {
    return reader.get(effectsKey(plan)).map(all -> List.of(all.split(" ", -1))).orElse(List.of());
  }

  Map<String, Long> balances(KvReader reader) {
    var balances = new TreeMap<String, Long>();
    for (var account : accounts) {
      balances.put(account, reader.get(account).map(Long::parseLong).orElse(OPENING_BALANCE));
    }
    return balances;
  }

  private static String effectsKey(SagaPlan plan) {
    return plan.accounts.getFirst() + "/effects/" + plan.id;
  }
}
