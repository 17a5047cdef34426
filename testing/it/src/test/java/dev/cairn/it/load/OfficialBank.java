package dev.cairn.it.load;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.it.cluster.LoadThrottle;
import dev.cairn.it.cluster.OfficialClient;
import dev.cairn.it.cluster.RealCluster;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.tikv.shade.com.google.protobuf.ByteString;
import org.tikv.txn.KVClient;

/// A bank workload on the official client: transfers between accounts in several Regions, while a
/// reader checks that the total never changes.
public final class OfficialBank implements AutoCloseable {
  private static final int ACCOUNTS = 12;
  private static final int INITIAL_BALANCE = 100;
  private static final int TRANSFER_THREADS = 4;

  /// The lock TTL: how long a transaction abandoned after prewrite blocks others.
  private static final long LOCK_TTL_MILLIS = 3_000;

  private final OfficialClient client;
  private final KVClient reader;
  private final List<String> accounts;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final AtomicBoolean stopping = new AtomicBoolean();
  private final AtomicInteger transfers = new AtomicInteger();
  private final AtomicInteger sums = new AtomicInteger();
  private final AtomicInteger failures = new AtomicInteger();
  private final AtomicReference<String> lastFailure = new AtomicReference<>("none");
  private final AtomicReference<@Nullable String> violation = new AtomicReference<>();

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
  }

  /// Starts the transfer threads and the thread that checks the total.
  public void start() {
    for (int i = 0; i < TRANSFER_THREADS; i++) {
      var _ = repeat(this::transfer);
    }
    var _ = repeat(this::checkTotal);
  }

  private Future<?> repeat(Runnable work) {
    return threads.submit(() -> {
      while (!stopping.get()) {
        LoadThrottle.pauseBetweenCalls();
        try {
          work.run();
        } catch (RuntimeException failure) {
          // A conflict or a timeout. Both are allowed, and neither may change the total.
          failures.incrementAndGet();
          lastFailure.set(failure.toString());
        }
      }
    });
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
    transfers.incrementAndGet();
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
    if (sum != ACCOUNTS * INITIAL_BALANCE) {
      violation.compareAndSet(null, "at " + now + " the total was " + sum);
    }
    sums.incrementAndGet();
  }

  /// Waits for more transfers and more checks of the total.
  public void awaitProgress() {
    int moved = transfers.get();
    int added = sums.get();
    RealCluster.awaiting("more transfers and checks of the total")
        .until(() -> transfers.get() > moved + TRANSFER_THREADS && sums.get() > added + 1);
  }

  /// Stops the workload and asserts that the total never changed.
  public void check() {
    stopping.set(true);
    threads.close();
    checkTotal();
    assertThat(violation.get()).isNull();
  }

  @Override
  public void close() {
    stopping.set(true);
    threads.shutdownNow();
    // Waits, so that no thread outlives the client and the cluster.
    threads.close();
  }

  @Override
  public String toString() {
    return "%s transfers, %s sums, %s failures, the last: %s"
        .formatted(transfers, sums, failures, lastFailure);
  }
}
