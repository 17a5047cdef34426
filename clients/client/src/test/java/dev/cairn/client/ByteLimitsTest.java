package dev.cairn.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.cairn.client.routing.BatchGetParts;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import kvproto.kvrpcpb.Context;
import kvproto.kvrpcpb.KeyError;
import kvproto.kvrpcpb.KvPair;
import kvproto.tikvpb.BatchCommandsRequest.Request;
import kvproto.tikvpb.BatchCommandsResponse.Response;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The client holds few bytes at a time, even if large values follow many small ones.
final class ByteLimitsTest {
  private static final int SMALL_VALUES = 1_500;
  private static final int LARGE_VALUES = 30;
  private static final long HELD_BYTES_MAX = 15 << 20;
  private static final KeyError TOO_LARGE = KeyError.newBuilder().setAbort("too large").build();

  @RegisterExtension final FakeCluster cluster = new FakeCluster();
  private final NavigableMap<String, ByteString> data = new TreeMap<>();
  private final AtomicLong sentBytes = new AtomicLong();
  private final AtomicLong largestResponse = new AtomicLong();

  ByteLimitsTest() {
    var large = ByteString.copyFrom(new byte[1 << 20]);
    IntStream.range(0, SMALL_VALUES + LARGE_VALUES)
        .forEach(
            i -> data.put("k%05d".formatted(i), i < SMALL_VALUES ? large.substring(0, 1) : large));
    cluster.pd.scannedRegions = List.of(FakeCluster.region(1, "", ""));
    cluster.store.script = this::serve;
  }

  private Response serve(Request request) {
    var response = Response.newBuilder();
    switch (request.getCmdCase()) {
      case RAWSCAN -> {
        var scan = request.getRawScan();
        var out = response.getRawScanBuilder();
        read(scan.getContext(), keysFrom(scan.getStartKey()).limit(scan.getLimit()))
            .ifPresentOrElse(
                out::addAllKvs, () -> out.getRegionErrorBuilder().getRaftEntryTooLargeBuilder());
      }
      case RAWBATCHGET -> {
        var get = request.getRawBatchGet();
        var out = response.getRawBatchGetBuilder();
        read(get.getContext(), get.getKeysList().stream())
            .ifPresentOrElse(
                out::addAllPairs, () -> out.getRegionErrorBuilder().getRaftEntryTooLargeBuilder());
      }
      case SCAN -> {
        var scan = request.getScan();
        var out = response.getScanBuilder();
        read(scan.getContext(), keysFrom(scan.getStartKey()).limit(scan.getLimit()))
            .ifPresentOrElse(out::addAllPairs, () -> out.setError(TOO_LARGE));
      }
      case BATCHGET -> {
        var get = request.getBatchGet();
        var out = response.getBatchGetBuilder();
        read(get.getContext(), get.getKeysList().stream())
            .ifPresentOrElse(out::addAllPairs, () -> out.setError(TOO_LARGE));
      }
      case GET ->
          response.getGetBuilder().setValue(data.get(request.getGet().getKey().toStringUtf8()));
      default -> response.mergeFrom(FakeStore.success(request));
    }
    return response.build();
  }

  private Stream<ByteString> keysFrom(ByteString start) {
    return data.tailMap(start.toStringUtf8()).keySet().stream().map(ByteString::copyFromUtf8);
  }

  /// Empty if the response would exceed the request's limit.
  private Optional<List<KvPair>> read(Context context, Stream<ByteString> keys) {
    var pairs =
        keys.map(key ->
                KvPair.newBuilder().setKey(key).setValue(data.get(key.toStringUtf8())).build())
            .toList();
    long bytes = pairs.stream().mapToLong(pair -> pair.getValue().size()).sum();
    if (context.getCairnResponseBytesMax() > 0 && bytes > context.getCairnResponseBytesMax()) {
      return Optional.empty();
    }
    sentBytes.addAndGet(bytes);
    largestResponse.accumulateAndGet(bytes, Math::max);
    return Optional.of(pairs);
  }

  private List<String> readKeys(Scan scan) {
    var keys = new ArrayList<String>();
    long takenBytes = 0;
    for (var pair : scan) {
      takenBytes += pair.value().length;
      assertThat(sentBytes.get() - takenBytes).isLessThan(HELD_BYTES_MAX);
      keys.add(pair.keyString());
    }
    return keys;
  }

  private Scan scanAll(boolean isRaw) {
    var client = cluster.connect();
    return isRaw ? client.raw().scan(Range.all()) : client.txn().snapshot().scan(Range.all());
  }

  private Function<List<byte[]>, List<KeyValue>> batchGet(boolean isRaw) {
    var client = cluster.connect();
    return isRaw ? client.raw()::batchGet : client.txn().snapshot()::batchGet;
  }

  private List<byte[]> allKeys() {
    return data.keySet().stream().map(key -> key.getBytes(UTF_8)).toList();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aScanFetchesLittleAheadOfItsCaller(boolean isRaw) {
    assertThat(readKeys(scanAll(isRaw))).isEqualTo(List.copyOf(data.keySet()));
    assertThat(cluster.store.requests).hasSizeLessThan(2 * LARGE_VALUES);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aValueThatExceedsEveryPageIsReadAlone(boolean isRaw) {
    data.tailMap("k00020").clear();
    data.put("k00010", ByteString.copyFrom(new byte[13 << 20]));
    assertThat(readKeys(scanAll(isRaw))).isEqualTo(List.copyOf(data.keySet()));
    assertThat(BatchGetParts.of(allKeys(), batchGet(isRaw)))
        .flatMap(BatchGetParts.Part::found)
        .hasSameSizeAs(data.keySet());
  }

  @Test
  void aTransactionMergesItsWritesIntoPagesThatEndEarly() {
    var expected = new TreeMap<>(data);
    try (var txn = cluster.connect().txn().begin()) {
      // Whole pages are deleted.
      for (var key : data.subMap("k01500", "k01510").keySet()) {
        txn.delete(key);
        expected.remove(key);
      }
      for (var key : List.of("k01505x", "k01520x", "z")) {
        txn.put(key, "own");
        expected.put(key, ByteString.EMPTY);
      }
      assertThat(txn.scan(Range.all()).stream().map(KeyValue::keyString).toList())
          .isEqualTo(List.copyOf(expected.keySet()));
    }
    assertThat(largestResponse).hasValueLessThan(HELD_BYTES_MAX);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aBatchGetArrivesInSmallResponses(boolean isRaw) {
    assertThat(batchGet(isRaw).apply(allKeys())).hasSameSizeAs(data.keySet());
    assertThat(largestResponse).hasValueLessThan(HELD_BYTES_MAX);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void keysAreReadInPartsOfFewBytes(boolean isRaw) {
    var keys = new ArrayList<String>();
    for (var part : BatchGetParts.of(allKeys(), batchGet(isRaw))) {
      assertThat(part.found()).hasSameSizeAs(part.keys());
      assertThat(sentBytes.getAndSet(0)).isLessThan(HELD_BYTES_MAX);
      part.found().forEach(pair -> keys.add(pair.keyString()));
    }
    assertThat(keys).isEqualTo(List.copyOf(data.keySet()));
  }
}
