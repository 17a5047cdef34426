package dev.cairn.tools.bench;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.RegionBounds;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.client.CairnClient;
import dev.cairn.client.KvTransaction;
import dev.cairn.client.Range;
import dev.cairn.client.RawKv;
import dev.cairn.client.Transactions;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.client.internal.DefaultKeyspace;
import dev.cairn.client.routing.KeyCodec;
import dev.cairn.client.routing.PrefixRange;
import dev.cairn.rpc.placement.PdClient;
import dev.cairn.tools.bench.keys.BenchmarkKeys;
import dev.cairn.tools.check.ParallelRunner;
import dev.cairn.tools.io.WriteRetries;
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

  private final ClusterConnection cluster;
  private final RawKv raw;
  private final Transactions txn;
  private final ByteString rawPrefix;
  private final ByteString nearPrefix;
  private final ByteString farPrefix;
  private final int parts;
  private final int versions;
  private final int keys;
  private final byte[] value;

  /// @param name distinguishes these keys from those of other workloads
  /// @param parts the number of Regions, with scattered leaders, for the raw prefix and for the
  ///   near prefix
  /// @param versions the initial number of versions of each near key
  KeyValueWorkload(
      CairnClient client, String name, int parts, int versions, int keys, int valueSize) {
    this.cluster = client.connection();
    this.raw = client.raw();
    this.txn = client.txn();
    this.parts = parts;
    // Equal lengths, so that key size does not skew the comparison.
    this.rawPrefix = RAW.concat(ByteString.copyFromUtf8(name + "1/"));
    this.nearPrefix = TXN.concat(ByteString.copyFromUtf8(name + "1/"));
    this.farPrefix = TXN.concat(ByteString.copyFromUtf8(name + "2/"));
    this.versions = versions;
    this.keys = keys;
    this.value = new byte[valueSize];
    ThreadLocalRandom.current().nextBytes(value);
  }

  /// Splits so that each prefix has its own Regions.
  void splitRegions() {
    var keyspace = DefaultKeyspace.of(cluster);
    if (!keyspace.isApiV2()) {
      // Encoded bounds around all raw keys of the benchmark, so that other Regions stay decodable.
      var guards = RegionBounds.guards(Key.of(rawPrefix.toByteArray()));
      split(guards.stream().map(key -> ByteString.copyFrom(key.bytes())).toList(), false);
    }
    split(
        List.of(
            stored(keyspace.raw(), rawPrefix),
            stored(keyspace.raw(), PrefixRange.end(rawPrefix)),
            stored(keyspace.txn(), nearPrefix),
            stored(keyspace.txn(), farPrefix)),
        false);
    if (parts > 1) {
      // Scatter separately: Regions scattered together are balanced only as a group.
      split(startKeys(keyspace.raw(), rawPrefix), true);
      split(startKeys(keyspace.txn(), nearPrefix), true);
    }
  }

  private List<ByteString> startKeys(KeyCodec codec, ByteString prefix) {
    return IntStream.range(0, parts)
        .mapToObj(part -> part == 0 ? prefix : key(prefix, (int) ((long) keys * part / parts)))
        .map(key -> stored(codec, key))
        .toList();
  }

  private void split(List<ByteString> bounds, boolean scatter) {
    if (PdClient.await(cluster.pd().splitRegions(bounds, SPLIT_RETRIES, scatter)) < 100) {
      throw new CairnException(
          ErrorCode.REQUEST_FAILED,
          "cannot split Regions; check the cluster with 'cairn ctl region --check'");
    }
  }

  private static ByteString stored(KeyCodec codec, ByteString key) {
    return ByteString.copyFrom(codec.toStored(codec.toWire(key)).bytes());
  }

  private ByteString key(ByteString prefix, int number) {
    return prefix.concat(ByteString.copyFromUtf8("%08d".formatted(number)));
  }

  private byte[] randomKey(ByteString prefix) {
    return key(prefix, ThreadLocalRandom.current().nextInt(keys)).toByteArray();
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
      putRaw(key(rawPrefix, number).toByteArray());
    }
    for (int version = 0; version < versions; version++) {
      fill(nearPrefix, first, end);
    }
    fill(farPrefix, first, end);
  }

  private void fill(ByteString prefix, int first, int end) {
    var transaction = txn.begin();
    for (int number = first; number < end; number++) {
      transaction.put(key(prefix, number).toByteArray(), value);
    }
    transaction.commit();
  }

  /// Deletes the transactional keys of all workloads.
  static void clear(CairnClient client) {
    BenchmarkKeys.delete(client.txn(), TXN.toByteArray());
  }

  void putRaw() {
    putRaw(randomKey(rawPrefix));
  }

  private void putRaw(byte[] key) {
    WriteRetries.run(cluster.timeout(), () -> raw.put(key, value));
  }

  /// Commits one key, with 1PC.
  void putInTransaction() {
    var transaction = txn.begin();
    transaction.put(randomKey(nearPrefix), value);
    transaction.commit();
  }

  /// Commits one key in each of two Regions and returns the nanoseconds of the commit alone.
  long commitInTwoRegions() {
    var transaction = txn.begin();
    transaction.put(randomKey(nearPrefix), value);
    transaction.put(randomKey(farPrefix), value);
    long startNanos = System.nanoTime();
    transaction.commit();
    return System.nanoTime() - startNanos;
  }

  void getRaw() {
    expectFound(raw.get(randomKey(rawPrefix)).isPresent());
  }

  /// A task that reads one key per run, reusing transactions. Not thread-safe.
  Runnable reader() {
    return new Runnable() {
      private KvTransaction transaction = txn.begin();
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
    expectFound(
        txn.begin().scan(Range.prefix(farPrefix.toByteArray())).limit(keys).toList().size()
            == keys);
  }

  private static void expectFound(boolean found) {
    if (!found) {
      throw new CairnException(ErrorCode.BUG, "a key that was written is missing");
    }
  }
}
