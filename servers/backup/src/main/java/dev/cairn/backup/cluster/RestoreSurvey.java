package dev.cairn.backup.cluster;

import dev.cairn.backup.storage.UnusableDataException;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.bytes.MemComparable;
import dev.cairn.base.bytes.RegionBounds;
import dev.cairn.engine.replicated.RawFormat;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// What a restore learns by reading its whole source: the expected checksum, the keyspaces in use
/// and the split keys. [#add] is thread-safe; call the rest after it.
final class RestoreSurvey {
  private static final long REGION_BYTES_MIN = 16 << 20;
  private static final long REGION_BYTES_MAX = 96 << 20;

  /// A small backup is spread over this many Regions, so that several stores take its writes.
  private static final int REGIONS_WANTED = 8;

  private static final long SAMPLE_BYTES_MIN = 1 << 20;
  private static final int SAMPLES_MAX = 100_000;
  private static final long SAMPLED_KEY_BYTES_MAX = 64 << 20;

  /// Pairs that expire later count as permanent, which bounds the number of checksums.
  private static final Duration EXPIRY_TRACKED = Duration.ofDays(30);

  private static final long MINUTE_SECONDS = 60;
  private static final long PERMANENT = Long.MAX_VALUE;

  private final RestoreKeys keys;
  private final long commitTs;
  private final int keyBytesMax;
  private final long trackedUntil;

  /// By the start of the minute in which the pairs expire. Stores delete expired pairs at any time,
  /// so verification must be able to leave those out.
  private final NavigableMap<Long, PairChecksum> byExpiry = new TreeMap<>();

  private final Set<Key> heads = new TreeSet<>();
  private List<Key> samples = new ArrayList<>();
  private long sampleBytes;
  private long sampledKeyBytes;
  private long keyCount;
  private long bytes;

  RestoreSurvey(RestoreKeys keys, long commitTs, int keyBytesMax, long nowSeconds, long dataBytes) {
    this.keys = keys;
    this.commitTs = commitTs;
    this.keyBytesMax = keyBytesMax;
    this.trackedUntil = nowSeconds + EXPIRY_TRACKED.toSeconds();
    this.sampleBytes = Math.max(SAMPLE_BYTES_MIN, dataBytes / SAMPLES_MAX);
  }

  /// Adds pairs and returns their size. Throws if a key is too long for the target.
  long add(List<RestorePair> pairs) {
    var sums = new HashMap<Long, PairChecksum>();
    var seenHeads = new HashSet<Key>();
    for (var pair : pairs) {
      checkLength(pair);
      seenHeads.add(keys.head(pair.key()));
      var sum = sums.computeIfAbsent(expiryMinute(pair), _ -> new PairChecksum());
      for (var put : pair.stored(commitTs)) {
        sum.add(put.family(), put.key(), put.value());
      }
    }
    return merge(pairs, sums, seenHeads);
  }

  private synchronized long merge(
      List<RestorePair> pairs, Map<Long, PairChecksum> sums, Set<Key> seenHeads) {
    sums.forEach(
        (minute, sum) -> byExpiry.computeIfAbsent(minute, _ -> new PairChecksum()).add(sum));
    heads.addAll(seenHeads);
    keyCount += pairs.size();
    long before = bytes;
    for (var pair : pairs) {
      bytes += pair.size();
      if (bytes / sampleBytes > samples.size()) {
        addSample(pair.key());
      }
    }
    return bytes - before;
  }

  /// Of long keys, it keeps fewer.
  private synchronized void addSample(Key key) {
    samples.add(key);
    sampledKeyBytes += key.length();
    if (sampledKeyBytes > SAMPLED_KEY_BYTES_MAX) {
      var all = samples;
      samples = new ArrayList<>();
      for (int i = 1; i < all.size(); i += 2) {
        samples.add(all.get(i));
      }
      sampleBytes *= 2;
      sampledKeyBytes = samples.stream().mapToLong(Key::length).sum();
    }
  }

  void checkLength(RestorePair pair) {
    if (pair.key().length() > keyBytesMax) {
      int length = keys.clientLength(pair.key(), pair.rawFamily() != null);
      if (length > keyBytesMax) {
        throw new UnusableDataException(
            "a restored key would have %d bytes, but the target's storage.max-key-size is %d"
                .formatted(length, keyBytesMax));
      }
    }
  }

  private long expiryMinute(RestorePair pair) {
    long expiry = pair.rawFamily() == null ? RawFormat.NEVER : keys.format().expiry(pair.value());
    return expiry == RawFormat.NEVER || Long.compareUnsigned(expiry, trackedUntil) > 0
        ? PERMANENT
        : expiry - expiry % MINUTE_SECONDS;
  }

  /// The first time from `seconds` on that [#checksum] accepts: the last second of a minute.
  static long checksumTime(long seconds) {
    return seconds - seconds % MINUTE_SECONDS + MINUTE_SECONDS - 1;
  }

  /// The checksum of the pairs that are live at a [#checksumTime].
  synchronized PairChecksum checksum(long liveAt) {
    var total = new PairChecksum();
    byExpiry.tailMap(liveAt, false).values().forEach(total::add);
    return total;
  }

  /// See [RestoreKeys#head].
  synchronized List<Key> heads() {
    return List.copyOf(heads);
  }

  synchronized long keyCount() {
    return keyCount;
  }

  synchronized long bytes() {
    return bytes;
  }

  /// Ascending bounds that cut the data into Regions of about the same size; see [RegionBounds].
  synchronized List<Key> splitKeys() {
    samples.sort(null);
    long regionBytes = Math.clamp(bytes / REGIONS_WANTED, REGION_BYTES_MIN, REGION_BYTES_MAX);
    int step = (int) Math.max(1, regionBytes / sampleBytes);
    int slack = step / RegionBounds.STEPS_PER_PART;
    var bounds = new ArrayList<Key>();
    for (int i = step; i + slack < samples.size(); i += step) {
      var near = RegionBounds.near(samples.get(i), samples.get(i - slack), samples.get(i + slack));
      bounds.add(Key.of(MemComparable.withoutWhatFollows(near.bytes())));
    }
    return RegionBounds.withGuards(bounds, KeyRange.ALL);
  }
}
