package dev.cairn.it.load;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.cairn.it.cluster.OfficialClient;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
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
  private final TwoPhaseCommitter committer;

  /// A transaction that starts at `startTs` and puts `pairs`, with a lock TTL of `ttlMillis`.
  public OfficialTransaction(
      OfficialClient client, long startTs, Map<String, String> pairs, long ttlMillis) {
    this.client = client;
    this.startTs = startTs;
    this.pairs = new TreeMap<>(pairs);
    this.primary = utf8(this.pairs.firstKey());
    this.committer = new TwoPhaseCommitter(client.session(), startTs, ttlMillis);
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
    committer.prewritePrimaryKey(backOffer(), primary, utf8(pairs.firstEntry().getValue()));
    var others =
        secondaries().stream()
            .map(key -> new BytePairWrapper(utf8(key), utf8(pairs.getOrDefault(key, ""))))
            .iterator();
    committer.prewriteSecondaryKeys(primary, others, BACKOFF_MILLIS);
    return this;
  }

  /// Commits the primary key, which commits the transaction, and returns the commit timestamp.
  public long commitPrimary() {
    long commitTs = client.timestamp();
    committer.commitPrimaryKey(backOffer(), primary, commitTs);
    return commitTs;
  }

  /// For a commit that is expected to fail: uses a short budget, since the client retries every
  /// error.
  public void commitPrimary(long commitTs) {
    committer.commitPrimaryKey(
        ConcreteBackOffer.newCustomBackOff(SHORT_BACKOFF_MILLIS), primary, commitTs);
  }

  /// Commits all keys.
  public void commit() {
    long commitTs = commitPrimary();
    committer.commitSecondaryKeys(
        secondaries().stream().map(key -> new ByteWrapper(utf8(key))).iterator(),
        commitTs,
        BACKOFF_MILLIS);
  }
}
