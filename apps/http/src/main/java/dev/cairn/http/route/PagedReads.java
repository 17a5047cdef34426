package dev.cairn.http.route;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.cairn.client.KeyValue;
import dev.cairn.client.Range;
import dev.cairn.client.Scan;
import dev.cairn.client.routing.BatchGetParts;
import dev.cairn.http.wire.Fields;
import dev.cairn.http.wire.Json;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Function;

/// Batch gets and scans of raw and transactional keys.
final class PagedReads {
  /// A scan fetches this many pairs first, since a few large ones fill its page.
  private static final int FIRST_PAIRS = 4;

  private static final int PAGE_BYTES = 1 << 20;
  private static final int DEFAULT_LIMIT = 100;

  private PagedReads() {}

  /// The values in the order of the keys.
  static ObjectNode batchGet(Call call, Function<List<byte[]>, List<KeyValue>> read) {
    var response = Json.object();
    var values = response.putArray("values");
    for (var part : BatchGetParts.of(call.body().bytesList("keys"), read)) {
      var found = new TreeMap<byte[], byte[]>(Arrays::compareUnsigned);
      part.found().forEach(pair -> found.put(pair.key(), pair.value()));
      part.keys().forEach(key -> values.add(call.output(found.get(key))));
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
    for (int count = FIRST_PAIRS; ; count = nextCount(pairs.size(), bytes)) {
      // One pair beyond the limit shows whether there is a next page.
      int wanted = Math.min(count, limit + 1 - pairs.size());
      var scan = source.apply(range).limit(wanted);
      int before = pairs.size();
      for (var pair : reverse ? scan.reverse() : scan) {
        if (pairs.size() == limit || bytes >= PAGE_BYTES) {
          return response.set("next", request(range).put("limit", limit).put("reverse", reverse));
        }
        byte[] key = pair.key();
        byte[] value = pair.value();
        pairs.addObject().<ObjectNode>set("key", call.output(key)).set("value", call.output(value));
        bytes += (long) key.length + value.length;
        range = reverse ? Range.of(range.start(), key) : after(key, range);
      }
      if (pairs.size() - before < wanted) {
        return response.putNull("next");
      }
    }
  }

  private static int nextCount(int pairs, long bytes) {
    return Math.clamp((long) PAGE_BYTES * pairs / (bytes + 1), 1, Fields.ITEMS_MAX);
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
