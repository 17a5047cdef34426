package dev.cairn.http.route;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.cairn.client.KeyValue;
import dev.cairn.client.Range;
import dev.cairn.client.Scan;
import dev.cairn.client.error.RejectedException;
import dev.cairn.client.routing.ResponseBudget;
import dev.cairn.http.wire.Fields;
import dev.cairn.http.wire.Json;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Batch gets and scans of raw and transactional keys. The sizes of values are unknown in advance,
/// so both fetch a few pairs first, and the rest at once if those were small. If the rest turns out
/// to be large, they go on in small steps.
final class PagedReads {
  private static final int FIRST_PAIRS = 4;
  private static final int SMALL_STEP_PAIRS = 32;
  private static final int LARGE_STEP_BYTES_MAX = 2 << 20;
  private static final int PAGE_BYTES = 1 << 20;
  private static final int DEFAULT_LIMIT = 100;

  private int stepPairsMax = Fields.ITEMS_MAX;

  private PagedReads() {}

  /// The values in the order of the keys.
  static ObjectNode batchGet(Call call, Function<List<byte[]>, List<KeyValue>> read) {
    var keys = call.body().bytesList("keys");
    var response = Json.object();
    var values = response.putArray("values");
    var steps = new PagedReads();
    for (int count = FIRST_PAIRS; values.size() < keys.size(); ) {
      var part = keys.subList(values.size(), Math.min(keys.size(), values.size() + count));
      var fetched = steps.fetch(part.size(), () -> read.apply(part));
      if (fetched == null) {
        count = FIRST_PAIRS;
        continue;
      }
      var found = new TreeMap<byte[], byte[]>(Arrays::compareUnsigned);
      fetched.forEach(pair -> found.put(pair.key(), pair.value()));
      part.forEach(key -> values.add(call.output(found.get(key))));
      count =
          steps.nextCount(count, found.values().stream().mapToLong(value -> value.length).sum());
    }
    return response;
  }

  /// One page. Unless the range has ended, its field `next` is the request for the next page.
  static ObjectNode scan(Call call, Function<Range, Scan> source) {
    var body = call.body();
    var range = body.range();
    boolean reverse = body.flag("reverse");
    int limit =
        body.has("limit") ? (int) body.integer("limit", 1, Fields.ITEMS_MAX) : DEFAULT_LIMIT;
    var response = Json.object();
    var pairs = response.putArray("pairs");
    long bytes = 0;
    var steps = new PagedReads();
    for (int count = FIRST_PAIRS; ; count = steps.nextCount(pairs.size(), bytes)) {
      // One pair beyond the limit shows whether there is a next page.
      int wanted = Math.min(count, limit + 1 - pairs.size());
      var scan = source.apply(range).limit(wanted);
      var fetched = steps.fetch(wanted, (reverse ? scan.reverse() : scan)::toList);
      if (fetched == null) {
        continue;
      }
      for (var pair : fetched) {
        if (pairs.size() == limit || bytes >= PAGE_BYTES) {
          return response.set("next", request(range).put("limit", limit).put("reverse", reverse));
        }
        byte[] key = pair.key();
        byte[] value = pair.value();
        pairs.addObject().<ObjectNode>set("key", call.output(key)).set("value", call.output(value));
        bytes += (long) key.length + value.length;
        range = reverse ? Range.of(range.start(), key) : after(key, range);
      }
      if (fetched.size() < wanted) {
        return response.putNull("next");
      }
    }
  }

  /// Null if a large step was rejected. If its size was not the cause, a small step reports that.
  private @Nullable List<KeyValue> fetch(int pairs, Supplier<List<KeyValue>> read) {
    if (pairs <= SMALL_STEP_PAIRS) {
      return read.get();
    }
    try {
      return ResponseBudget.within(LARGE_STEP_BYTES_MAX, read);
    } catch (RejectedException _) {
      stepPairsMax = SMALL_STEP_PAIRS;
      return null;
    }
  }

  private int nextCount(int pairs, long bytes) {
    return Math.clamp((long) PAGE_BYTES * pairs / (bytes + 1), 1, stepPairsMax);
  }

  private static Range after(byte[] key, Range range) {
    byte[] start = Arrays.copyOf(key, key.length + 1);
    return range.end().map(end -> Range.of(start, end)).orElseGet(() -> Range.from(start));
  }

  private static ObjectNode request(Range range) {
    ObjectNode request = Json.object().set("start", Json.bytes(range.start()));
    range.end().ifPresent(end -> request.set("end", Json.bytes(end)));
    return request;
  }
}
