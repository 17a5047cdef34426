package dev.cairn.client.internal.raw;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.client.routing.KeyCodec;
import dev.cairn.client.routing.RegionLocation;
import dev.cairn.client.routing.Router;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BiFunction;
import kvproto.kvrpcpb.Context;
import kvproto.kvrpcpb.KvPair;
import org.jspecify.annotations.Nullable;

/// One batch operation: splits pairs by Region and size, and sends several parts at a time.
///
/// @param <Q> the request type
/// @param <R> the response type
final class RawBatch<Q, R> {
  private static final int PARALLEL_REQUESTS_MAX = 8;
  private static final int REQUEST_PAIRS_MAX = 4_096;
  private static final long REQUEST_BYTES_MAX = 1 << 20;

  private final RawSender sender;
  private final RawRpc<Q, R> rpc;
  private final BiFunction<Context.Builder, List<KvPair>, Q> builder;
  private final Queue<R> responses = new ConcurrentLinkedQueue<>();

  private record Item(Key stored, KvPair pair) {}

  RawBatch(
      RawSender sender, RawRpc<Q, R> rpc, BiFunction<Context.Builder, List<KvPair>, Q> builder) {
    this.sender = sender;
    this.rpc = rpc;
    this.builder = builder;
  }

  /// Completes with all responses once no request is in flight. Of equal keys the last one counts.
  CompletableFuture<List<R>> run(RawCall call, List<KvPair> pairs, KeyCodec codec, Router router) {
    var sorted = new TreeMap<Key, Item>();
    for (var pair : pairs) {
      var stored = codec.toStored(pair.getKey());
      sorted.put(stored, new Item(stored, pair));
    }
    var parts = split(sorted.values(), router);
    var workers = new CompletableFuture<?>[Math.min(parts.size(), PARALLEL_REQUESTS_MAX)];
    Arrays.setAll(workers, i -> work(call, parts));
    return CompletableFuture.allOf(workers).thenApply(done -> List.copyOf(responses));
  }

  /// Splits at the cached Region bounds. A part that spans other bounds takes several requests.
  private Queue<Part> split(Collection<Item> items, Router router) {
    var parts = new ConcurrentLinkedQueue<Part>();
    var current = new ArrayList<Item>();
    var range = KeyRange.ALL;
    long bytes = 0;
    for (var item : items) {
      bytes += item.pair.getSerializedSize();
      boolean isFull = current.size() == REQUEST_PAIRS_MAX || bytes > REQUEST_BYTES_MAX;
      if (!current.isEmpty() && (isFull || !range.contains(item.stored))) {
        parts.add(new Part(List.copyOf(current)));
        current.clear();
        bytes = item.pair.getSerializedSize();
      }
      if (current.isEmpty()) {
        var location = router.cached(item.stored);
        range = location == null ? KeyRange.ALL : location.range();
      }
      current.add(item);
    }
    if (!current.isEmpty()) {
      parts.add(new Part(current));
    }
    return parts;
  }

  private CompletableFuture<@Nullable Void> work(RawCall call, Queue<Part> parts) {
    var part = parts.poll();
    return part == null ? CompletableFuture.completedFuture(null) : work(call, parts, part);
  }

  private CompletableFuture<@Nullable Void> work(RawCall call, Queue<Part> parts, Part part) {
    return sender
        .send(call, rpc, part)
        .thenCompose(served -> {
          responses.add(served.response());
          return part.advance() ? work(call, parts, part) : work(call, parts);
        });
  }

  /// Sorted items. Each request takes those at the front that lie in one Region.
  private final class Part implements RawSender.RequestSource<Q> {
    private final List<Item> items;
    private int done;
    private int inRequest;
    private int inRequestMax = Integer.MAX_VALUE;

    Part(List<Item> items) {
      this.items = items;
    }

    @Override
    public Key lookupKey() {
      return items.get(done).stored;
    }

    @Override
    public Q build(RegionLocation location, Context.Builder context) {
      var pairs =
          items.subList(done, items.size()).stream()
              .limit(inRequestMax)
              .takeWhile(item -> location.range().contains(item.stored))
              .map(Item::pair)
              .toList();
      inRequest = pairs.size();
      return builder.apply(context, pairs);
    }

    @Override
    public boolean shrink() {
      inRequestMax = inRequest / 2;
      return inRequestMax > 0;
    }

    /// Moves past the served request; returns whether items remain.
    boolean advance() {
      done += inRequest;
      return done < items.size();
    }
  }
}
