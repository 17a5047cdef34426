package dev.cairn.tools.bench;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.MemComparable;
import dev.cairn.base.bytes.RegionBounds;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.client.internal.PrefixRange;
import dev.cairn.client.internal.RawKvClient;
import dev.cairn.client.txn.CommitOutcome;
import dev.cairn.client.txn.Transaction;
import dev.cairn.client.txn.TxnClient;
import dev.cairn.net.placement.PdClient;
import dev.cairn.tools.check.AtOnce;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/// The data and operations of [TxnBenchmark]: the same pairs under three prefixes in separate
/// Regions, one raw and two transactional (near and far). Thread-safe.
///
/// Raw and transactional data share a column family, the latter as `encoded key + timestamp`. To
/// keep them apart, their keys differ within the first eight bytes, which encoding does not change.
final class PairLoad {
  private static final ByteString RAW = ByteString.copyFromUtf8("bench-r/");
  private static final ByteString TXN = ByteString.copyFromUtf8("bench-t/");

  private static final int KEYS_AT_ONCE = 1_000;
  private static final int FILLERS = 16;
  private static final int SPLIT_RETRIES = 8;

  /// Reads per timestamp; few enough that a transaction ends before it must check the GC safe
  /// point.
  private static final int READS_EACH = 100;

  private final RawKvClient raw;
  private final TxnClient txn;
  private final ByteString rawPrefix;
  private final ByteString nearPrefix;
  private final ByteString farPrefix;
  private final int parts;
  private final int versions;
  private final int keys;
  private final ByteString value;

  /// @param name distinguishes these keys from those of other workloads
  /// @param parts the number of Regions, with scattered leaders, for the raw prefix and for the
  ///   near prefix
  /// @param versions the initial number of versions of each near key
  PairLoad(
      RawKvClient raw,
      TxnClient txn,
      String name,
      int parts,
      int versions,
      int keys,
      int valueSize) {
    this.raw = raw;
    this.txn = txn;
    this.parts = parts;
    // Equal lengths, so that key size does not skew the comparison.
    this.rawPrefix = RAW.concat(ByteString.copyFromUtf8(name + "1/"));
    this.nearPrefix = TXN.concat(ByteString.copyFromUtf8(name + "1/"));
    this.farPrefix = TXN.concat(ByteString.copyFromUtf8(name + "2/"));
    this.versions = versions;
    this.keys = keys;
    byte[] bytes = new byte[valueSize];
    ThreadLocalRandom.current().nextBytes(bytes);
    this.value = ByteString.copyFrom(bytes);
  }

  /// Splits so that each prefix has its own Regions.
  void divide(ClusterConnection cluster) {
    // Encoded bounds around all raw keys of the benchmark, so that other Regions stay decodable.
    var guards = RegionBounds.guards(Key.of(rawPrefix.toByteArray()));
    split(cluster, guards.stream().map(key -> ByteString.copyFrom(key.bytes())).toList(), false);
    split(
        cluster,
        List.of(rawPrefix, PrefixRange.end(rawPrefix), stored(nearPrefix), stored(farPrefix)),
        false);
    if (parts > 1) {
      // Scatter separately: Regions scattered together are balanced only as a group.
      split(cluster, beginnings(rawPrefix), true);
      split(cluster, beginnings(nearPrefix).stream().map(PairLoad::stored).toList(), true);
    }
  }

  private List<ByteString> beginnings(ByteString prefix) {
    return IntStream.range(0, parts)
        .mapToObj(part -> part == 0 ? prefix : key(prefix, (int) ((long) keys * part / parts)))
        .toList();
  }

  private static void split(ClusterConnection cluster, List<ByteString> bounds, boolean scatter) {
    if (PdClient.await(cluster.pd().splitRegions(bounds, SPLIT_RETRIES, scatter)) < 100) {
      throw new CairnException(
          ErrorCode.REQUEST_FAILED,
          "cannot split Regions; check the cluster with 'cairn ctl region --check'");
    }
  }

  private static ByteString stored(ByteString key) {
    return ByteString.copyFrom(MemComparable.encode(key.toByteArray()));
  }

  private ByteString key(ByteString prefix, int number) {
    return prefix.concat(ByteString.copyFromUtf8("%08d".formatted(number)));
  }

  private ByteString any(ByteString prefix) {
    return key(prefix, ThreadLocalRandom.current().nextInt(keys));
  }

  /// Writes every key once, and each near key `versions` times.
  void fill() {
    var pieces = new ArrayList<Runnable>();
    for (int from = 0; from < keys; from += KEYS_AT_ONCE) {
      int first = from;
      int end = Math.min(keys, from + KEYS_AT_ONCE);
      pieces.add(() -> fill(first, end));
    }
    AtOnce.run(pieces, FILLERS);
  }

  private void fill(int first, int end) {
    for (int number = first; number < end; number++) {
      raw.put(key(rawPrefix, number), value);
    }
    for (int version = 0; version < versions; version++) {
      fill(nearPrefix, first, end);
    }
    fill(farPrefix, first, end);
  }

  private void fill(ByteString prefix, int first, int end) {
    var transaction = txn.begin();
    for (int number = first; number < end; number++) {
      transaction.put(key(prefix, number), value);
    }
    commit(transaction);
  }

  private static void commit(Transaction transaction) {
    if (!(transaction.commit() instanceof CommitOutcome.Committed)) {
      throw new CairnException(ErrorCode.REQUEST_FAILED, "a transaction was not committed");
    }
  }

  /// Deletes the transactional keys of all workloads, with their versions. Does nothing if there
  /// are none, because a range tombstone would slow later reads.
  static void clear(TxnClient txn) {
    if (!txn.begin().scan(TXN, PrefixRange.end(TXN), 1).isEmpty()) {
      txn.deleteRange(TXN, PrefixRange.end(TXN));
    }
  }

  void putRaw() {
    raw.put(any(rawPrefix), value);
  }

  /// Commits one key, with 1PC.
  void putInTransaction() {
    var transaction = txn.begin();
    transaction.put(any(nearPrefix), value);
    commit(transaction);
  }

  /// Commits one key in each of two Regions and returns the nanoseconds of the commit alone.
  long commitInTwoRegions() {
    var transaction = txn.begin();
    transaction.put(any(nearPrefix), value);
    transaction.put(any(farPrefix), value);
    long begun = System.nanoTime();
    commit(transaction);
    return System.nanoTime() - begun;
  }

  void getRaw() {
    expect(raw.get(any(rawPrefix)).isPresent());
  }

  /// A task that reads one key per run, reusing transactions. Not thread-safe.
  Runnable reader() {
    return new Runnable() {
      private Transaction transaction = txn.begin();
      private int read;

      @Override
      public void run() {
        if (++read % READS_EACH == 0) {
          transaction = txn.begin();
        }
        expect(transaction.get(any(nearPrefix)).isPresent());
      }
    };
  }

  /// Scans all far keys.
  void scan() {
    expect(txn.begin().scan(farPrefix, PrefixRange.end(farPrefix), keys).size() == keys);
  }

  private static void expect(boolean isThere) {
    if (!isThere) {
      throw new CairnException(ErrorCode.BUG, "a key that was written is missing");
    }
  }
}
