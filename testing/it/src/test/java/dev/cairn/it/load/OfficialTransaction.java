package dev.cairn.it.load;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.cairn.it.cluster.OfficialClient;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.tikv.common.BytePairWrapper;
import org.tikv.common.ByteWrapper;
import org.tikv.common.util.BackOffer;
import org.tikv.common.util.ConcreteBackOffer;
import org.tikv.txn.TwoPhaseCommitter;

/// Drives a two-phase commit of the official client step by step. The smallest key is the primary.
/// Not thread-safe.
public final class OfficialTransaction {
  private static final int BACKOFF_MILLIS = 20_000;
  private static final int SHORT_BACKOFF_MILLIS = 500;

  private final OfficialClient client;
  private final long startTs;
  private final TreeMap<String, String> pairs;
  private final byte[] primary;
  private final long ttlMillis;
  private int backoffMillis = BACKOFF_MILLIS;

  /// A transaction that starts at `startTs` and puts `pairs`, with a lock TTL of `ttlMillis`.
  public OfficialTransaction(
      OfficialClient client, long startTs, Map<String, String> pairs, long ttlMillis) {
    this.client = client;
    this.startTs = startTs;
    this.pairs = new TreeMap<>(pairs);
    this.primary = utf8(this.pairs.firstKey());
    this.ttlMillis = ttlMillis;
  }

  /// For a transaction that may fail. The client repeats even a request that has lost a conflict
  /// until its backoff budget is spent.
  public OfficialTransaction withShortBackoff() {
    backoffMillis = SHORT_BACKOFF_MILLIS;
    return this;
  }

  /// Each committer has a thread pool that lives until it is closed.
  @SuppressWarnings({"try", "InterruptedExceptionSwallowed"}) // its close declares Exception
  private void run(Consumer<TwoPhaseCommitter> step) {
    try (var committer = new TwoPhaseCommitter(client.session(), startTs, ttlMillis)) {
      step.accept(committer);
    } catch (RuntimeException e) {
      throw e;
    } catch (Exception e) {
      throw new IllegalStateException("the committer does not close", e);
    }
  }

  /// The backoff budget for calls that are expected to succeed.
  public static BackOffer backOffer() {
    return ConcreteBackOffer.newCustomBackOff(BACKOFF_MILLIS);
  }

  private static byte[] utf8(String text) {
    return text.getBytes(UTF_8);
  }

  private List<String> secondaries() {
    return List.copyOf(pairs.tailMap(pairs.firstKey(), false).keySet());
  }

  /// The start timestamp.
  public long startTs() {
    return startTs;
  }

  /// Prewrites all keys.
  public OfficialTransaction prewrite() {
    run(committer ->
        committer.prewritePrimaryKey(
            ConcreteBackOffer.newCustomBackOff(backoffMillis),
            primary,
            utf8(pairs.firstEntry().getValue())));
    var others =
        secondaries().stream()
            .map(key -> new BytePairWrapper(utf8(key), utf8(pairs.getOrDefault(key, ""))))
            .iterator();
    run(committer -> committer.prewriteSecondaryKeys(primary, others, backoffMillis));
    return this;
  }

  /// Commits the primary key, which commits the transaction, and returns the commit timestamp.
  public long commitPrimary() {
    long commitTs = client.timestamp();
    run(committer ->
        committer.commitPrimaryKey(
            ConcreteBackOffer.newCustomBackOff(backoffMillis), primary, commitTs));
    return commitTs;
  }

  /// For a commit that is expected to fail: uses a short budget, since the client retries every
  /// error.
  public void commitPrimary(long commitTs) {
    run(committer ->
        committer.commitPrimaryKey(
            ConcreteBackOffer.newCustomBackOff(SHORT_BACKOFF_MILLIS), primary, commitTs));
  }

  /// Commits all keys.
  public void commit() {
    long commitTs = commitPrimary();
    run(committer ->
        committer.commitSecondaryKeys(
            secondaries().stream().map(key -> new ByteWrapper(utf8(key))).iterator(),
            commitTs,
            BACKOFF_MILLIS));
  }
}
