package dev.cairn.it.load;

import static dev.cairn.it.cluster.RealCluster.awaiting;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.it.cluster.OfficialClient;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;
import org.tikv.shade.com.google.protobuf.ByteString;
import org.tikv.txn.KVClient;

/// A bank workload on the official client: transfers between accounts in several Regions, while a
/// reader checks that the total never changes.
public final class OfficialBank extends Load {
  private static final int ACCOUNTS = 12;
  private static final int INITIAL_BALANCE = 100;
  private static final int TRANSFER_THREADS = 4;

  /// The lock TTL: how long a transaction abandoned after prewrite blocks others.
  private static final long LOCK_TTL_MILLIS = 3_000;

  private final OfficialClient client;
  private final KVClient reader;
  private final List<String> accounts;

  /// Creates the accounts, cycling through `prefixes` for their keys.
  public OfficialBank(OfficialClient client, List<String> prefixes) {
    this.client = client;
    this.reader = client.session().createKVClient();
    this.accounts =
        IntStream.range(0, ACCOUNTS)
            .mapToObj(i -> "%s/account%02d".formatted(prefixes.get(i % prefixes.size()), i))
            .toList();
    var opened = new TreeMap<String, String>();
    accounts.forEach(account -> opened.put(account, "" + INITIAL_BALANCE));
    new OfficialTransaction(client, client.timestamp(), opened, LOCK_TTL_MILLIS)
        .prewrite()
        .commit();
    // A conflict or a timeout is allowed, and neither may change the total.
    for (int i = 0; i < TRANSFER_THREADS; i++) {
      addThrottled("transfers-" + i, () -> attempt("transfers", this::transfer));
    }
    addThrottled("sums", () -> attempt("sums", this::checkTotal));
  }

  private void transfer() {
    var random = ThreadLocalRandom.current();
    int from = random.nextInt(ACCOUNTS);
    int to = (from + 1 + random.nextInt(ACCOUNTS - 1)) % ACCOUNTS;
    long startTs = client.timestamp();
    int source = balance(accounts.get(from), startTs);
    int target = balance(accounts.get(to), startTs);
    int amount = random.nextInt(source + 1);
    var after =
        Map.of(
            accounts.get(from), "" + (source - amount), accounts.get(to), "" + (target + amount));
    new OfficialTransaction(client, startTs, after, LOCK_TTL_MILLIS)
        .withShortBackoff()
        .prewrite()
        .commit();
  }

  private int balance(String account, long at) {
    var value = reader.get(ByteString.copyFromUtf8(account), at);
    return value.isEmpty() ? 0 : Integer.parseInt(value.toStringUtf8());
  }

  /// The balance of each account, by a snapshot read at `ts`.
  public Map<String, String> balances(long ts) {
    var balances = new TreeMap<String, String>();
    accounts.forEach(account -> balances.put(account, "" + balance(account, ts)));
    return balances;
  }

  private void checkTotal() {
    long now = client.timestamp();
    int sum = accounts.stream().mapToInt(account -> balance(account, now)).sum();
    assertThat(sum).as("the total at %d", now).isEqualTo(ACCOUNTS * INITIAL_BALANCE);
  }

  /// Waits for more transfers and more checks of the total.
  public void awaitProgress() {
    long moved = progress().of("transfers");
    long added = progress().of("sums");
    awaiting("more transfers and checks of the total")
        .until(() ->
            progress().of("transfers") > moved + TRANSFER_THREADS
                && progress().of("sums") > added + 1);
  }

  /// Stops the workload and asserts that the total never changed.
  public void stopAndCheck() {
    stop();
    check();
    checkTotal();
  }
}
