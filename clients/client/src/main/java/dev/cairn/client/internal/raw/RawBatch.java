package dev.cairn.client.internal.raw;

import com.google.protobuf.MessageLite;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.client.routing.KeyCodec;
import dev.cairn.client.routing.Parallelism;
import dev.cairn.client.routing.RegionLocation;
import dev.cairn.client.routing.ResponseBudget;
import dev.cairn.client.routing.Router;
import java.util.ArrayList;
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
final class RawBatch<Q, R extends MessageLite> {
  private static final int FULL_REQUESTS_IN_FLIGHT_MAX = 8;
  private static final int REQUEST_PAIRS_MAX = 4_096;
  private static final long REQUEST_BYTES_MAX = 1 << 20;

  private final RawSender sender;
  private final RawRpc<Q, R> rpc;
  private final BiFunction<Context.Builder, List<KvPair>, Q> builder;
  private final ResponseBudget budget = ResponseBudget.current();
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
    return sender
        .lookUp(call, sorted.keySet())
        .thenCompose(done -> sendAll(call, split(sorted.values(), router)));
  }

  private CompletableFuture<List<R>> sendAll(RawCall call, Queue<Part> parts) {
    int count =
        Parallelism.of(parts.stream().mapToDouble(Part::fullness), FULL_REQUESTS_IN_FLIGHT_MAX);
    var workers = new ArrayList<CompletableFuture<?>>();
    // Of parts that wait together for the call's admission, some could be refused and some applied.
    while (workers.size() < count
        && (workers.size() < FULL_REQUESTS_IN_FLIGHT_MAX || call.deadline.isAdmitted())) {
      workers.add(work(call, parts));
    }
    return CompletableFuture.allOf(workers.toArray(CompletableFuture<?>[]::new))
        .thenApply(done -> List.copyOf(responses));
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
        parts.add(new Part(List.copyOf(current), items.size()));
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
      parts.add(new Part(current, items.size()));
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
          budget.charge(served.response());
          responses.add(served.response());
          return part.advance() ? work(call, parts, part) : work(call, parts);
        });
  }

  /// Sorted items. Each request takes those at the front that lie in one Region.
  private final class Part implements RawSender.RequestSource<Q> {
    private final List<Item> items;
    private final int allItems;
    private int done;
    private int inRequest;
    private int inRequestMax = Integer.MAX_VALUE;

    Part(List<Item> items, int allItems) {
      this.allItems = allItems;
      this.items = items;
    }

    double fullness() {
      double bytes = items.stream().mapToDouble(item -> item.pair.getSerializedSize()).sum();
      return Math.max(bytes / REQUEST_BYTES_MAX, (double) items.size() / REQUEST_PAIRS_MAX);
    }

    @Override
    public Key lookupKey() {
      return items.get(done).stored;
    }

    @Override
    public int valueBytes() {
      // A large value is alone in its part, or nearly.
      return items.get(done).pair.getValue().size();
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
      return builder.apply(budget.addTo(context, inRequest, allItems), pairs);
    }

    @Override
    public boolean shrink() {
      budget.onTooLarge();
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
