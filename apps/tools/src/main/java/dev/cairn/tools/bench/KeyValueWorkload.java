package dev.cairn.tools.bench;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.MemComparable;
import dev.cairn.base.bytes.RegionBounds;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.client.internal.DefaultKeyspace;
import dev.cairn.client.internal.raw.RawKvClient;
import dev.cairn.client.routing.PrefixRange;
import dev.cairn.client.txn.CommitOutcome;
import dev.cairn.client.txn.Transaction;
import dev.cairn.client.txn.TxnClient;
import dev.cairn.rpc.placement.PdClient;
import dev.cairn.tools.bench.keys.BenchmarkKeys;
import dev.cairn.tools.check.ParallelRunner;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/// The data and operations of [TxnBenchmark]: the same pairs under three prefixes in separate
/// Regions, one raw and two transactional (near and far). Thread-safe.
///
/// Raw and transactional data share a column family, the latter as `encoded key + timestamp`. To
/// keep them apart, their keys differ within the first eight bytes, which encoding does not change.
final class KeyValueWorkload {
  private static final ByteString RAW = ByteString.copyFromUtf8("bench-r/");
  private static final ByteString TXN = ByteString.copyFromUtf8("bench-t/");

  private static final int BATCH_KEYS = 1_000;
  private static final int LOAD_THREADS = 16;
  private static final int SPLIT_RETRIES = 8;

  /// Reads per timestamp; few enough that a transaction ends before it must check the GC safe
  /// point.
  private static final int READS_PER_TRANSACTION = 100;

  private final DefaultKeyspace keyspace;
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
  KeyValueWorkload(
      TxnBenchmark.Clients clients, String name, int parts, int versions, int keys, int valueSize) {
    this.keyspace = clients.keyspace();
    this.raw = clients.raw();
    this.txn = clients.txn();
    this.parts = parts;
    // Equal lengths, so that key size does not skew the comparison.
    this.rawPrefix = keyspace.raw().toWire(RAW).concat(ByteString.copyFromUtf8(name + "1/"));
    this.nearPrefix = keyspace.txn().toWire(TXN).concat(ByteString.copyFromUtf8(name + "1/"));
    this.farPrefix = keyspace.txn().toWire(TXN).concat(ByteString.copyFromUtf8(name + "2/"));
    this.versions = versions;
    this.keys = keys;
    byte[] bytes = new byte[valueSize];
    ThreadLocalRandom.current().nextBytes(bytes);
    this.value = ByteString.copyFrom(bytes);
  }

  /// Splits so that each prefix has its own Regions.
  void splitRegions(ClusterConnection cluster) {
    if (!keyspace.isApiV2()) {
      // Encoded bounds around all raw keys of the benchmark, so that other Regions stay decodable.
      var guards = RegionBounds.guards(Key.of(rawPrefix.toByteArray()));
      split(cluster, guards.stream().map(key -> ByteString.copyFrom(key.bytes())).toList(), false);
    }
    split(
        cluster,
        List.of(
            storedRaw(rawPrefix),
            storedRaw(PrefixRange.end(rawPrefix)),
            stored(nearPrefix),
            stored(farPrefix)),
        false);
    if (parts > 1) {
      // Scatter separately: Regions scattered together are balanced only as a group.
      split(cluster, startKeys(rawPrefix).stream().map(this::storedRaw).toList(), true);
      split(cluster, startKeys(nearPrefix).stream().map(KeyValueWorkload::stored).toList(), true);
    }
  }

  private List<ByteString> startKeys(ByteString prefix) {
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

  private ByteString storedRaw(ByteString key) {
    return keyspace.isApiV2() ? stored(key) : key;
  }

  private static ByteString stored(ByteString key) {
    return ByteString.copyFrom(MemComparable.encode(key.toByteArray()));
  }

  private ByteString key(ByteString prefix, int number) {
    return prefix.concat(ByteString.copyFromUtf8("%08d".formatted(number)));
  }

  private ByteString randomKey(ByteString prefix) {
    return key(prefix, ThreadLocalRandom.current().nextInt(keys));
  }

  /// Writes every key once, and each near key `versions` times.
  void fill() {
    var tasks = new ArrayList<Runnable>();
    for (int from = 0; from < keys; from += BATCH_KEYS) {
      int first = from;
      int end = Math.min(keys, from + BATCH_KEYS);
      tasks.add(() -> fill(first, end));
    }
    ParallelRunner.run(tasks, LOAD_THREADS);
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

  /// Deletes the transactional keys of all workloads.
  static void clear(TxnBenchmark.Clients clients) {
    BenchmarkKeys.delete(clients.txn(), clients.keyspace().txn().toWire(TXN));
  }

  void putRaw() {
    raw.put(randomKey(rawPrefix), value);
  }

  /// Commits one key, with 1PC.
  void putInTransaction() {
    var transaction = txn.begin();
    transaction.put(randomKey(nearPrefix), value);
    commit(transaction);
  }

  /// Commits one key in each of two Regions and returns the nanoseconds of the commit alone.
  long commitInTwoRegions() {
    var transaction = txn.begin();
    transaction.put(randomKey(nearPrefix), value);
    transaction.put(randomKey(farPrefix), value);
    long startNanos = System.nanoTime();
    commit(transaction);
    return System.nanoTime() - startNanos;
  }

  void getRaw() {
    expectFound(raw.get(randomKey(rawPrefix)).isPresent());
  }

  /// A task that reads one key per run, reusing transactions. Not thread-safe.
  Runnable reader() {
    return new Runnable() {
      private Transaction transaction = txn.begin();
      private int read;

      @Override
      public void run() {
        if (++read % READS_PER_TRANSACTION == 0) {
          transaction = txn.begin();
        }
        expectFound(transaction.get(randomKey(nearPrefix)).isPresent());
      }
    };
  }

  /// Scans all far keys.
  void scan() {
    expectFound(txn.begin().scan(farPrefix, PrefixRange.end(farPrefix), keys).size() == keys);
  }

  private static void expectFound(boolean found) {
    if (!found) {
      throw new CairnException(ErrorCode.BUG, "a key that was written is missing");
    }
  }
}
