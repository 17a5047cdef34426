package dev.cairn.it.raw;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import dev.cairn.it.cluster.ClusterExtension;
import dev.cairn.it.cluster.OfficialClient;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.it.cluster.Replica;
import dev.cairn.it.cluster.TestSize;
import dev.cairn.it.load.Corpus;
import dev.cairn.it.load.Load;
import dev.cairn.it.load.PairChecksum;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.NavigableMap;
import java.util.SequencedMap;
import java.util.function.Consumer;
import kvproto.kvrpcpb.RawChecksumResponse;
import kvproto.metapb.Region;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.tikv.kvproto.Kvrpcpb.KvPair;
import org.tikv.raw.RawKVClient;
import org.tikv.shade.com.google.protobuf.ByteString;

/// Stores a dictionary and random pairs, and reads all of them back by get, batch get, scan and
/// checksum.
@Tag("seeded")
final class WordsIT {
  @RegisterExtension static final ClusterExtension CLUSTER = ClusterExtension.inProcess(3);

  private static final int RANDOM_PAIRS = TestSize.of(10_000, 100_000);
  private static final int BATCH = 1_000;
  private static final int PAGE = 5_000;
  private static final int THREADS = 8;

  private static final NavigableMap<ByteString, ByteString> STORED = Corpus.empty();

  private static OfficialClient connection;
  private static RawKVClient client;

  @BeforeAll
  static void loadPairs(TestReporter reporter) {
    long seed = Long.getLong("it.seed", System.nanoTime());
    reporter.publishEntry("seed (repeat with -Dit.seed=…)", Long.toString(seed));
    var words = Corpus.words("word/");
    assertThat(words).hasSizeGreaterThan(100_000);
    STORED.putAll(words);
    STORED.putAll(Corpus.random("random/", seed, RANDOM_PAIRS));
    connection = CLUSTER.cluster().client();
    client = connection.raw();
    onManyThreads(batch -> {
      var pairs = Corpus.empty();
      batch.forEach(key -> pairs.put(key, STORED.get(key)));
      client.batchPut(pairs);
    });
  }

  @AfterAll
  static void disconnect() {
    connection.close();
  }

  @Test
  @Tag("soak")
  void getReturnsEveryPair() {
    onManyThreads(
        batch -> batch.forEach(key -> assertThat(client.get(key)).contains(STORED.get(key))));
  }

  @Test
  void batchGetReturnsEveryPair() {
    onManyThreads(batch -> {
      var found = Corpus.empty();
      client
          .batchGet(new ArrayList<>(batch))
          .forEach(pair -> found.put(pair.getKey(), pair.getValue()));
      var expected = Corpus.empty();
      batch.forEach(key -> expected.put(key, STORED.get(key)));
      assertThat(found).isEqualTo(expected);
    });
  }

  @Test
  void aScanFindsAllInOrderAndNothingElse() {
    var expected = STORED.entrySet().iterator();
    var from = ByteString.EMPTY;
    for (List<KvPair> page = null; page == null || page.size() == PAGE; ) {
      page = client.scan(from, PAGE);
      for (KvPair pair : page) {
        var next = expected.next();
        assertThat(pair.getKey()).isEqualTo(next.getKey());
        assertThat(pair.getValue()).isEqualTo(next.getValue());
      }
      if (!page.isEmpty()) {
        from = page.getLast().getKey().concat(ByteString.copyFrom(new byte[1]));
      }
    }
    assertThat(expected).isExhausted();
  }

  @Test
  void everyReplicaHasTheExpectedChecksum() {
    var start = com.google.protobuf.ByteString.EMPTY;
    do {
      var checksums = checksumsOfRegionWith(start);
      var region = checksums.firstEntry().getKey().region();
      var expected = PairChecksum.of(storedIn(region));
      checksums.forEach((replica, checksum) ->
          assertThat(checksum)
              .as("store at " + replica.address())
              .isEqualTo(
                  RawChecksumResponse.newBuilder()
                      .setChecksum(expected.checksum())
                      .setTotalKvs(expected.pairs())
                      .setTotalBytes(expected.bytes())
                      .build()));
      start = region.getEndKey();
    } while (!start.isEmpty());
  }

  /// The checksum of each replica, all at the same epoch. It retries because a hot Region may split
  /// in between and then rejects the stale epoch.
  private static SequencedMap<Replica, RawChecksumResponse> checksumsOfRegionWith(
      com.google.protobuf.ByteString key) {
    var checksums = new LinkedHashMap<Replica, RawChecksumResponse>();
    RealCluster.awaiting("checksums of all replicas at one epoch")
        .until(() -> {
          checksums.clear();
          CLUSTER.cluster().replicas(key).forEach(it -> checksums.put(it, it.checksum()));
          return checksums.values().stream().noneMatch(RawChecksumResponse::hasRegionError);
        });
    return checksums;
  }

  private static NavigableMap<ByteString, ByteString> storedIn(Region region) {
    var start = ByteString.copyFrom(region.getStartKey().toByteArray());
    var end = ByteString.copyFrom(region.getEndKey().toByteArray());
    var behind = STORED.tailMap(start, true);
    return end.isEmpty() ? behind : behind.headMap(end, false);
  }

  /// Runs the task in parallel on batches of all keys, and fails if it throws.
  private static void onManyThreads(Consumer<List<ByteString>> task) {
    Load.forEach(Lists.partition(List.copyOf(STORED.keySet()), BATCH), THREADS, task);
  }
}
