package dev.cairn.client.routing;

import com.google.common.collect.AbstractIterator;
import com.google.common.collect.Iterators;
import dev.cairn.client.error.RejectedException;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Reads any number of keys lazily, in parts that are limited in bytes. A part that turns out to be
/// too large is given up, and read again in smaller ones.
///
/// @param <K> what names a key
/// @param <R> the result of one batch get
public final class BatchGetParts<K, R> extends AbstractIterator<BatchGetParts.Part<K, R>> {
  private static final int KEYS_MAX = 1_024;

  private final Iterator<List<K>> batches;
  private final Function<List<K>, R> read;
  private final PageLimit limit = new PageLimit();
  private List<K> rest = List.of();

  /// Consecutive keys, and what was read for them.
  public record Part<K, R>(List<K> keys, R found) {}

  private BatchGetParts(Iterator<K> keys, Function<List<K>, R> read) {
    this.batches = Iterators.partition(keys, KEYS_MAX);
    this.read = read;
  }

  /// @param read makes one blocking batch get, raw or transactional. Its bytes are not limited if
  ///   it takes locks.
  public static <K, R> Iterable<Part<K, R>> of(Iterable<K> keys, Function<List<K>, R> read) {
    return () -> new BatchGetParts<>(keys.iterator(), read);
  }

  @Override
  protected @Nullable Part<K, R> computeNext() {
    if (rest.isEmpty()) {
      if (!batches.hasNext()) {
        return endOfData();
      }
      rest = batches.next();
    }
    while (true) {
      var keys = rest.subList(0, Math.min(rest.size(), limit.pairs()));
      var budget = new ResponseBudget(PageLimit.responseBytesMax(keys.size()));
      try {
        var found = budget.run(() -> read.apply(keys));
        limit.onPage(keys.size(), budget.bytes());
        rest = rest.subList(keys.size(), rest.size());
        return new Part<>(keys, found);
      } catch (RejectedException e) {
        if (!budget.isExceeded()) {
          throw e;
        }
        limit.onTooLarge(keys.size());
      }
    }
  }
}
