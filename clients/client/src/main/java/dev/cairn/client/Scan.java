package dev.cairn.client;

import dev.cairn.client.internal.CallRunner;
import dev.cairn.client.routing.KeyCodec;
import dev.cairn.client.routing.PageLimit;
import dev.cairn.client.routing.ScanCursor;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import kvproto.kvrpcpb.KvPair;
import org.jspecify.annotations.Nullable;

/// A lazy scan of a range, in key order. Immutable; each iteration starts anew.
///
/// Pairs are fetched in pages while you iterate, so a scan of any size needs little memory and can
/// be abandoned at any time. Each page has the full timeout of the client. The iterator throws the
/// exceptions of a read; after one, calling it again continues at the same position.

public final class Scan implements Iterable<KeyValue> {
  private static final int PAGE_FIRST = 64;
  private static final int GROWTH = 4;

  /// Reads the pages of one iteration.
  interface PageSource {
    /// Reads at most `limit` pairs, of a limited size, and moves the cursor. It may return none
    /// before the end.
    List<KvPair> next(ScanCursor cursor, int limit);

    /// What to return for a pair of a page when its turn comes; null for nothing.
    default @Nullable KvPair current(KvPair fetched) {
      return fetched;
    }
  }

  private final Function<ScanCursor, PageSource> sources;
  private final KeyCodec codec;
  private final CallRunner calls;
  private final Range range;
  private final boolean reverse;
  private final long limit;

  /// @param sources called at the start of each iteration, with its cursor
  Scan(Function<ScanCursor, PageSource> sources, KeyCodec codec, CallRunner calls, Range range) {
    this(
        sources,
        codec,
        calls,
        Objects.requireNonNull(range, "range is null"),
        false,
        Long.MAX_VALUE);
  }

  private Scan(
      Function<ScanCursor, PageSource> sources,
      KeyCodec codec,
      CallRunner calls,
      Range range,
      boolean reverse,
      long limit) {
    this.sources = sources;
    this.codec = codec;
    this.calls = calls;
    this.range = range;
    this.reverse = reverse;
    this.limit = limit;
  }

  /// A scan of the same range from its last key to its first.
  public Scan reverse() {
    return new Scan(sources, codec, calls, range, true, limit);
  }

  /// A scan that ends after `count` pairs.
  public Scan limit(long count) {
    if (count < 0) {
      throw new IllegalArgumentException("the limit must not be negative, but is " + count);
    }
    return new Scan(sources, codec, calls, range, reverse, count);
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
    private final PageSource source = sources.apply(cursor);
    private @Nullable KvPair next;
    private Iterator<KvPair> page = Collections.emptyIterator();
    private long remaining = limit;
    private int pageSize = PAGE_FIRST;

    @Override
    public boolean hasNext() {
      while (next == null && remaining > 0 && (page.hasNext() || !cursor.isDone())) {
        if (page.hasNext()) {
          next = source.current(page.next());
        } else {
          // Frees the last page before the next one arrives.
          page = Collections.emptyIterator();
          var pairs = source.next(cursor, (int) Math.min(pageSize, remaining));
          page = pairs.iterator();
          // Grows with the pairs that the caller has taken.
          pageSize = Math.min(PageLimit.PAIRS_MAX, Math.max(pageSize, GROWTH * pairs.size()));
        }
      }
      return next != null;
    }

    @Override
    public KeyValue next() {
      var pair = hasNext() ? next : null;
      if (pair == null) {
        throw new NoSuchElementException("the scan has ended");
      }
      next = null;
      remaining--;
      return KeyValue.fromWire(pair, codec);
    }
  }
}
