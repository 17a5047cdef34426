package dev.cairn.client.txn;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import dev.cairn.base.error.CairnException;
import dev.cairn.client.error.RejectedException;
import dev.cairn.client.routing.CallDeadline;
import dev.cairn.client.routing.Parallelism;
import dev.cairn.client.routing.RegionLocation;
import dev.cairn.client.routing.ScanCursor;
import dev.cairn.client.txn.RegionRequestSender.TooLargeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import kvproto.kvrpcpb.Context;
import org.jspecify.annotations.Nullable;

/// Groups keys by Region and size, and sends the requests of the groups in parallel. Thread-safe.
final class RegionGroups {
  /// The keys of one Region are split into requests of about this size.
  static final int REQUEST_BYTES_MAX = 1 << 20;

  /// What a key adds to a Raft entry besides its own size.
  static final int KEY_OVERHEAD_BYTES = 64;

  /// A store's work on this many keys can outlast the timeout of an ordinary request.
  private static final int MANY_KEYS = 4_096;

  /// A call has this many portions in flight. A portion is limited in keys and in bytes.
  private static final int PORTIONS_IN_FLIGHT_MAX = 4;

  private static final double PORTION_KEYS = 8_192;
  private static final double PORTION_BYTES = 4.0 * REQUEST_BYTES_MAX;

  private static final int PARALLEL_RANGES_MAX = 32;

  private final RegionRequestSender sender;

  RegionGroups(RegionRequestSender sender) {
    this.sender = sender;
  }

  /// An action on some keys of one Region.
  interface RegionAction {
    Next run(RegionLocation location, List<ByteString> keys);
  }

  /// What to do with the keys after an action.
  enum Next {
    /// They are finished.
    DONE,
    /// Regroup them by Region and retry.
    RETRY,
    /// The store has refused so many keys at once, which are at least two. Retry each half.
    SPLIT
  }

  /// Builds a request for keys of one Region.
  interface RequestBuilder<Q> {
    /// Must not block.
    Q request(Context.Builder context, List<ByteString> keys);
  }

  /// Whether so many keys and bytes need several requests even in one Region.
  static boolean isLarge(int keys, long bytes) {
    return bytes + (long) keys * KEY_OVERHEAD_BYTES > REQUEST_BYTES_MAX;
  }

  /// Commits or rolls back the locks of an own transaction in the background. It sends an
  /// idempotent request for the keys of each Region until it is served, and ignores the responses.
  ///
  /// @param keys called in the background
  <Q, R> void cleanUp(
      Supplier<Collection<ByteString>> keys,
      ByteString primary,
      Rpc<Q, R> rpc,
      RequestBuilder<Q> builder,
      Duration timeout) {
    sender.runInBackground(() -> {
      var all = keys.get();
      // Not a step of the transaction, whose deadline may have passed.
      var deadline = sender.router().deadlineIn(timeout);
      ToIntFunction<ByteString> size = key -> key.size() + primary.size();
      RegionAction send =
          (location, part) ->
              sender
                      .sendOnce(location, rpc, context -> builder.request(context, part), deadline)
                      .isServed()
                  ? Next.DONE
                  : Next.RETRY;
      if (all.size() < MANY_KEYS && !isLarge(all.size(), (long) all.size() * primary.size())) {
        forEachRegion(all, size, deadline, send);
        return;
      }
      var unused =
          sender
              .cluster()
              .delayingClose(() -> {
                forEachRegion(tryEachRegion(all, size, deadline, send), size, deadline, send);
                return true;
              });
    });
  }

  /// Leaves each Region at its first failure, so that an unavailable one does not keep the others
  /// waiting. Returns the keys that remain.
  private Collection<ByteString> tryEachRegion(
      Collection<ByteString> keys,
      ToIntFunction<ByteString> size,
      CallDeadline deadline,
      RegionAction action) {
    var remaining = new ConcurrentLinkedQueue<ByteString>();
    var failed = new ConcurrentSkipListSet<Long>();
    forEachRegion(
        keys,
        size,
        deadline,
        (location, part) -> {
          long region = location.region().getId();
          if (failed.contains(region) || action.run(location, part) != Next.DONE) {
            failed.add(region);
            remaining.addAll(part);
          }
          return Next.DONE;
        });
    return List.copyOf(remaining);
  }

  /// Runs an action on all keys, grouped by Region, with the groups in parallel.
  void forEachRegion(Collection<ByteString> keys, CallDeadline deadline, RegionAction action) {
    forEachRegion(keys, ByteString::size, deadline, action);
  }

  /// The same, where `size` gives the bytes that a key adds to a request.
  void forEachRegion(
      Collection<ByteString> keys,
      ToIntFunction<ByteString> size,
      CallDeadline deadline,
      RegionAction action) {
    if (keys.isEmpty()) {
      return;
    }
    var firstError = new AtomicReference<@Nullable CairnException>();
    if (keys.size() < MANY_KEYS) {
      runGrouped(keys, size, deadline, action, firstError);
    } else {
      deadline.expectSlowRequests();
      // Grouping millions of keys takes seconds, so it counts as progress, except in a retry.
      inParallel(
          groupByRegion(keys, size, deadline, deadline::addProgress),
          group -> runGrouped(group.keys(), size, deadline, action, firstError));
    }
    var failure = firstError.get();
    if (failure != null) {
      throw failure;
    }
  }

  private void runGrouped(
      Collection<ByteString> keys,
      ToIntFunction<ByteString> size,
      CallDeadline deadline,
      RegionAction action,
      AtomicReference<@Nullable CairnException> firstError) {
    var backoff = sender.backoff();
    try {
      while (true) {
        var groups = groupByRegion(keys, size, deadline);
        if (groups.size() > 1) {
          inParallel(groups, group -> runGrouped(group.keys(), size, deadline, action, firstError));
          return;
        }
        var group = groups.get(0);
        var next = run(action, group);
        if (next == Next.DONE) {
          deadline.addProgress(group.bytes());
          return;
        }
        if (next == Next.SPLIT) {
          for (var half : Lists.partition(group.keys(), (group.keys().size() + 1) / 2)) {
            if (firstError.get() == null) {
              runGrouped(half, size, deadline, action, firstError);
            }
          }
          return;
        }
        sender.sleepBeforeRetry(backoff.next(), deadline);
      }
    } catch (CairnException failure) {
      firstError.compareAndSet(null, failure);
    }
  }

  private static Next run(RegionAction action, KeyGroup group) {
    try {
      return action.run(group.location(), group.keys());
    } catch (RejectedException refusal) {
      if (group.keys().size() > 1 && refusal.getCause() instanceof TooLargeException) {
        return Next.SPLIT;
      }
      throw refusal;
    }
  }

  private void inParallel(List<KeyGroup> groups, Consumer<KeyGroup> action) {
    var sizes =
        groups.stream()
            .mapToDouble(
                group -> Math.max(group.bytes / PORTION_BYTES, group.keys.size() / PORTION_KEYS));
    int workers = Parallelism.of(sizes, PORTIONS_IN_FLIGHT_MAX);
    var waiting = new ConcurrentLinkedQueue<>(groups.subList(workers, groups.size()));
    var tasks = new ArrayList<Runnable>();
    for (var first : groups.subList(0, workers)) {
      tasks.add(() -> {
        for (var group = first; group != null; group = waiting.poll()) {
          action.accept(group);
        }
      });
    }
    sender.runInParallel(tasks);
  }

  /// Divides the range of a forward cursor at the known Region bounds, and runs an action on
  /// several parts at a time. A part may still span several Regions.
  void forEachPart(ScanCursor range, Duration lookupTimeout, Consumer<ScanCursor> action) {
    var firstError = new AtomicReference<@Nullable CairnException>();
    while (!range.isDone()) {
      var tasks = new ArrayList<Runnable>();
      while (!range.isDone() && tasks.size() < PARALLEL_RANGES_MAX) {
        var location = sender.locate(range, sender.deadlineIn(lookupTimeout));
        var part = new ScanCursor(sender.codec(), range.low(), range.highWithin(location), false);
        range.skipRegion(location);
        tasks.add(() -> {
          try {
            action.accept(part);
          } catch (CairnException failure) {
            firstError.compareAndSet(null, failure);
          }
        });
      }
      sender.runInParallel(tasks);
      var failure = firstError.get();
      if (failure != null) {
        throw failure;
      }
    }
  }

  /// The keys of one request.
  record KeyGroup(RegionLocation location, List<ByteString> keys, long bytes) {}

  List<KeyGroup> groupByRegion(
      Collection<ByteString> keys, ToIntFunction<ByteString> size, CallDeadline deadline) {
    return groupByRegion(keys, size, deadline, bytes -> {});
  }

  private List<KeyGroup> groupByRegion(
      Collection<ByteString> keys,
      ToIntFunction<ByteString> size,
      CallDeadline deadline,
      LongConsumer onGrouped) {
    var byRegion = new LinkedHashMap<RegionLocation, List<ByteString>>();
    boolean mayLoad = keys.size() > 1;
    RegionLocation last = null;
    List<ByteString> lastKeys = List.of();
    for (var key : keys) {
      var stored = sender.codec().toStored(key);
      if (last == null || !last.range().contains(stored)) {
        if (mayLoad && sender.router().cached(stored) == null) {
          mayLoad = false;
          sender.lookUp(keys.stream().map(sender.codec()::toStored).toList(), deadline);
        }
        last = sender.locate(stored, deadline);
        lastKeys = byRegion.computeIfAbsent(last, location -> new ArrayList<>());
      }
      lastKeys.add(key);
      onGrouped.accept(KEY_OVERHEAD_BYTES);
    }
    var groups = new ArrayList<KeyGroup>();
    byRegion.forEach((location, all) -> {
      int first = 0;
      long bytes = 0;
      for (int i = 0; i < all.size(); i++) {
        long added = (long) size.applyAsInt(all.get(i)) + KEY_OVERHEAD_BYTES;
        if (i > first && bytes + added > REQUEST_BYTES_MAX) {
          groups.add(new KeyGroup(location, all.subList(first, i), bytes));
          onGrouped.accept(bytes);
          first = i;
          bytes = 0;
        }
        bytes += added;
      }
      groups.add(new KeyGroup(location, all.subList(first, all.size()), bytes));
    });
    return groups;
  }
}
