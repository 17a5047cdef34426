package dev.cairn.server.trace;

import com.google.protobuf.ByteString;
import dev.cairn.base.env.Clock;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import kvproto.cairnpb.ContendedKey;

/// Finds the keys on which most requests fail or wait because of other transactions, in fixed
/// memory (Misra and Gries, "Finding repeated elements", 1982). Thread-safe.
public final class ContendedKeys {
  private static final int TRACKED_MAX = 128;
  private static final int REPORTED_MAX = 10;
  private static final int CLIENTS_MAX = 5;
  private static final int KEY_BYTES_MAX = 128;
  private static final Duration HALF_LIFE = Duration.ofMinutes(10);

  private final Clock clock;
  private final Map<ByteString, ContendedKey.Builder> tracked = new HashMap<>();
  private long halvedNanos;

  public ContendedKeys(Clock clock) {
    this.clock = clock;
    this.halvedNanos = clock.monotonicNanos();
  }

  /// Records one such request.
  public synchronized void record(ByteString key, long region, String client) {
    // A copy, as the key may be a part of a large request.
    var head =
        ByteString.copyFrom(
            key.substring(0, Math.min(key.size(), KEY_BYTES_MAX)).asReadOnlyByteBuffer());
    if (tracked.size() == TRACKED_MAX && !tracked.containsKey(head)) {
      tracked.values().removeIf(entry -> entry.setCount(entry.getCount() - 1).getCount() == 0);
      return;
    }
    var entry = tracked.computeIfAbsent(head, _ -> ContendedKey.newBuilder().setKey(head));
    entry.setCount(entry.getCount() + 1).setRegionId(region).setLastUnixMs(clock.wallMillis());
    var clients = entry.getClientsList();
    if (!clients.contains(client)) {
      entry.clearClients().addClients(client);
      clients.stream().limit(CLIENTS_MAX - 1).forEach(entry::addClients);
    }
  }

  /// The most frequent of the keys with a recent failure.
  public synchronized List<ContendedKey> top() {
    long now = clock.monotonicNanos();
    if (now - halvedNanos >= HALF_LIFE.toNanos()) {
      halvedNanos = now;
      tracked.values().removeIf(entry -> entry.setCount(entry.getCount() / 2).getCount() == 0);
    }
    long oldest = clock.wallMillis() - HALF_LIFE.toMillis();
    tracked.values().removeIf(entry -> entry.getLastUnixMs() < oldest);
    return tracked.values().stream()
        .map(ContendedKey.Builder::build)
        .sorted(Comparator.comparingLong(ContendedKey::getCount).reversed())
        .limit(REPORTED_MAX)
        .toList();
  }
}
