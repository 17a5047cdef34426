package dev.cairn.client;

import dev.cairn.client.internal.CallRunner;
import dev.cairn.client.routing.KeyCodec;
import dev.cairn.client.routing.ScanCursor;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import kvproto.kvrpcpb.KvPair;

/// A lazy scan of a range, in key order. Immutable; each iteration starts anew.
///
/// Pairs are fetched in pages while you iterate, so a scan of any size needs little memory and can
/// be abandoned at any time. Each page has the full timeout of the client. The iterator throws the
/// exceptions of a read; after one, calling it again continues at the same position.

public final class Scan implements Iterable<KeyValue> {
  private static final int PAGE_FIRST = 64;
  private static final int PAGE_MAX = 8_192;
  private static final long PAGE_BYTES = 2 << 20;
  private static final int GROWTH = 4;

  /// Reads the pages of a scan.
  interface PageSource {
    /// Reads at most `limit` pairs and moves the cursor. It may return none before the end.
    List<KvPair> next(ScanCursor cursor, int limit);
  }

  private final PageSource source;
  private final KeyCodec codec;
  private final CallRunner calls;
  private final Range range;
  private final boolean reverse;
  private final long limit;

  Scan(PageSource source, KeyCodec codec, CallRunner calls, Range range) {
    this(
        source,
        codec,
        calls,
        Objects.requireNonNull(range, "range is null"),
        false,
        Long.MAX_VALUE);
  }

  private Scan(
      PageSource source,
      KeyCodec codec,
      CallRunner calls,
      Range range,
      boolean reverse,
      long limit) {
    this.source = source;
    this.codec = codec;
    this.calls = calls;
    this.range = range;
    this.reverse = reverse;
    this.limit = limit;
  }

  /// A scan of the same range from its last key to its first.
  public Scan reverse() {
    return new Scan(source, codec, calls, range, true, limit);
  }

  /// A scan that ends after `count` pairs.
  public Scan limit(long count) {
    if (count < 0) {
      throw new IllegalArgumentException("the limit must not be negative, but is " + count);
    }
    return new Scan(source, codec, calls, range, reverse, count);
  }

  @Override
  public Iterator<KeyValue> iterator() {
    return new Pages();
  }

  /// The pairs as a lazy stream.
  public Stream<KeyValue> stream() {
    return StreamSupport.stream(
        Spliterators.spliteratorUnknownSize(iterator(), Spliterator.ORDERED | Spliterator.NONNULL),
        false);
  }

  /// Reads all pairs into memory.
  public List<KeyValue> toList() {
    return stream().toList();
  }

  /// Like [#toList], on a thread of the client.
  public CompletableFuture<List<KeyValue>> toListAsync() {
    return calls.submit(this::toList);
  }

  private final class Pages implements Iterator<KeyValue> {
    private final ScanCursor cursor = range.cursor(codec, reverse);
    private Iterator<KvPair> page = Collections.emptyIterator();
    private long remaining = limit;
    private int pageSize = PAGE_FIRST;

    @Override
    public boolean hasNext() {
      while (!page.hasNext() && remaining > 0 && !cursor.isDone()) {
        var pairs = source.next(cursor, (int) Math.min(pageSize, remaining));
        remaining -= pairs.size();
        page = pairs.iterator();
        resize(pairs);
      }
      return page.hasNext();
    }

    /// Aims at pages of [#PAGE_BYTES], and grows with the pairs that the caller has taken.
    private void resize(List<KvPair> pairs) {
      if (!pairs.isEmpty()) {
        long bytes = 1 + pairs.stream().mapToLong(KvPair::getSerializedSize).sum();
        long fitting = Math.max(1, PAGE_BYTES * pairs.size() / bytes);
        pageSize =
            (int) Math.min(fitting, Math.min(PAGE_MAX, Math.max(pageSize, GROWTH * pairs.size())));
      }
    }

    @Override
    public KeyValue next() {
      if (!hasNext()) {
        throw new NoSuchElementException("the scan has ended");
      }
      return KeyValue.fromWire(page.next(), codec);
    }
  }
}
