package dev.cairn.tools.transfer;

import com.google.protobuf.ByteString;
import dev.cairn.base.error.CairnException;
import dev.cairn.client.CairnClient;
import dev.cairn.client.KeyValue;
import dev.cairn.client.error.RejectedException;
import dev.cairn.client.error.UndeterminedException;
import dev.cairn.client.internal.raw.RawExpiry;
import dev.cairn.client.internal.transport.Futures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Pairs that are written together. Of two with the same key, the later one wins.
final class ImportBatch {
  private static final int PAIRS_MAX = 1024;
  private static final int BYTES_MAX = 1 << 20;
  private static final int LARGE_PAIRS_MAX = 64 * PAIRS_MAX;
  private static final int LARGE_BYTES_MAX = 8 * BYTES_MAX;
  private static final Comparator<ExportLine.Pair> BY_KEY =
      Comparator.comparing(pair -> pair.data().key(), Arrays::compareUnsigned);
  private static final int ATTEMPTS_MAX = 3;

  private final Map<ByteString, ExportLine.Pair> pairs = new LinkedHashMap<>();
  private final List<Numbered> inOrder = new ArrayList<>();
  private final LongSupplier nowSeconds;
  private long bytes;
  private boolean isLarge;
  private @Nullable BulkWriter bulk;

  private record Numbered(ExportLine.Pair pair, long line) {}

  /// `nowSeconds` is the cluster's Unix time. It is asked only for pairs that expire.
  ImportBatch(LongSupplier nowSeconds) {
    this.nowSeconds = nowSeconds;
  }

  /// Makes later batches large, and offers them to any `writer` if their keys ascend.
  void enlarge(@Nullable BulkWriter writer) {
    isLarge = true;
    bulk = writer;
  }

  void add(ExportLine.Pair pair, long line) {
    inOrder.add(new Numbered(pair, line));
    pairs.put(ByteString.copyFrom(pair.data().key()), pair);
    bytes += pair.size();
  }

  boolean isFull() {
    if (bulk != null) {
      return bulk.isFull(inOrder.size(), bytes);
    }
    return isLarge
        ? inOrder.size() >= LARGE_PAIRS_MAX || bytes >= LARGE_BYTES_MAX
        : fillsWrite(inOrder.size(), bytes);
  }

  private static boolean fillsWrite(int count, long size) {
    return count >= PAIRS_MAX || size >= BYTES_MAX;
  }

  /// Writes the pairs that have not expired, and empties the batch.
  void write(CairnClient client, DataMode mode, TransferProgress progress) {
    var live = pairs.values().stream().filter(this::isLive).toList();
    if (bulk == null || !ascends(live) || !bulk.tryWrite(live)) {
      // Each write then goes to few Regions, and its keys lie close together in their memtables.
      writeInSlices(client, mode, live.stream().sorted(BY_KEY).toList());
    }
    live.forEach(progress::add);
    progress.addExpired(pairs.size() - live.size());
    pairs.clear();
    inOrder.clear();
    bytes = 0;
  }

  /// After a store has rejected the batch, writes ever smaller parts of it to find the pair.
  /// Returns the start of an error message, or nothing if that is inconclusive.
  String findRejected(CairnClient client, DataMode mode) {
    var suspects =
        inOrder.stream()
            .filter(each ->
                isLive(each.pair)
                    && each.pair.equals(pairs.get(ByteString.copyFrom(each.pair.data().key()))))
            .toList();
    while (!suspects.isEmpty()) {
      var half = suspects.subList(0, Math.ceilDiv(suspects.size(), 2));
      try {
        writeInSlices(client, mode, half.stream().map(Numbered::pair).toList());
        suspects = suspects.subList(half.size(), suspects.size());
      } catch (RejectedException | IllegalArgumentException _) {
        if (half.size() == 1) {
          return "line " + half.getFirst().line + " is rejected; ";
        }
        suspects = half;
      } catch (CairnException _) {
        break;
      }
    }
    return "";
  }

  private boolean isLive(ExportLine.Pair pair) {
    return pair.expiresAt() == ExportLine.Pair.NEVER || pair.expiresAt() > nowSeconds.getAsLong();
  }

  private static boolean ascends(List<ExportLine.Pair> live) {
    return IntStream.range(1, live.size())
        .allMatch(i ->
            Arrays.compareUnsigned(live.get(i - 1).data().key(), live.get(i).data().key()) < 0);
  }

  private void writeInSlices(CairnClient client, DataMode mode, List<ExportLine.Pair> live) {
    int start = 0;
    long size = 0;
    for (int end = 1; end <= live.size(); end++) {
      size += live.get(end - 1).size();
      if (end == live.size() || fillsWrite(end - start, size)) {
        var slice = live.subList(start, end);
        repeatIfUndetermined(() ->
            client.retry(() -> {
              switch (mode) {
                case RAW -> writeRaw(client, slice);
                case TXN -> writeTransaction(client, slice);
              }
            }));
        start = end;
        size = 0;
      }
    }
  }

  /// Writing the same pairs twice is harmless, so a change of leader need not end a long import.
  private static void repeatIfUndetermined(Runnable write) {
    for (int attempt = 1; ; attempt++) {
      try {
        write.run();
        return;
      } catch (UndeterminedException e) {
        if (attempt == ATTEMPTS_MAX) {
          throw e;
        }
      }
    }
  }

  private static void writeTransaction(CairnClient client, List<ExportLine.Pair> live) {
    client
        .txn()
        .execute(txn -> live.forEach(pair -> txn.put(pair.data().key(), pair.data().value())));
  }

  /// One batch put for each expiry time.
  private void writeRaw(CairnClient client, List<ExportLine.Pair> live) {
    var groups = new HashMap<Long, List<KeyValue>>();
    for (var pair : live) {
      groups.computeIfAbsent(pair.expiresAt(), _ -> new ArrayList<>()).add(pair.data());
    }
    var raw = client.raw().async();
    var writes = new ArrayList<CompletableFuture<?>>();
    groups.forEach((expiresAt, group) ->
        writes.add(
            expiresAt == ExportLine.Pair.NEVER
                ? raw.batchPut(group)
                : raw.batchPutUntil(
                    group,
                    new RawExpiry(
                        Duration.ofSeconds(Math.max(1, expiresAt - nowSeconds.getAsLong())),
                        expiresAt))));
    Futures.await(CompletableFuture.allOf(writes.toArray(CompletableFuture<?>[]::new)));
  }
}
