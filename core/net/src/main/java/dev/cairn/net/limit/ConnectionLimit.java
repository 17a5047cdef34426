package dev.cairn.net.limit;

import dev.cairn.base.env.SystemLimits;
import io.netty.channel.Channel;
import io.netty.util.concurrent.Ticker;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Limits the incoming connections of all ports of a process, so that they cannot take the file
/// descriptors of storage, or the heap.
///
/// A port cannot tell who is connecting, so refusing at the limit would also keep out other members
/// and probes. Instead a new connection is [Kind#UNASSIGNED], and displaces another such connection
/// if there is no room. Its calls then claim a lasting place:
///
/// | kind | claimed by | share of the limit | beyond it |
/// |---|---|---|---|
/// | client | a gRPC call | 3/4 | the call is refused |
/// | member | a call from a store or PD member | with the clients, 7/8 | served unassigned |
/// | unassigned | nothing: handshakes, HTTP, probes, discovery | the rest | one is closed |
///
/// The one that is closed is the least recently used of the host that has the most on one port.
/// Thread-safe.
public final class ConnectionLimit {
  private static final Logger log = LoggerFactory.getLogger(ConnectionLimit.class);
  private static final long LOG_INTERVAL_NANOS = Duration.ofMinutes(1).toNanos();

  /// For the JVM's jars, event loops and logs, and for PD's files.
  private static final long PROCESS_DESCRIPTORS = 256;

  /// A store's files besides those that RocksDB caches: Raft log, snapshots, imports and backups.
  private static final long STORE_DESCRIPTORS = 64;

  /// Somewhat more than an idle connection with TLS takes.
  private static final long HEAP_BYTES_PER_CONNECTION = 64 << 10;

  private static final int CONNECTIONS_MIN = 32;

  private static final ConnectionLimit PROCESS =
      new ConnectionLimit(SystemLimits.read().descriptorsMax(), Runtime.getRuntime().maxMemory());

  /// The place that a connection holds.
  enum Kind {
    UNASSIGNED,
    CLIENT,
    MEMBER,
    /// Displaced, and about to release its descriptor.
    CLOSING
  }

  /// Why a connection was not served.
  enum Refusal {
    /// A client's call was refused.
    CLIENT_LIMIT,
    /// An unassigned connection was closed to make room.
    DISPLACED,
    /// A new connection was closed at once.
    NO_ROOM
  }

  private record Origin(LimitedPort port, @Nullable InetAddress host) {}

  /// An accepted connection.
  static final class Connection {
    private final Channel channel;
    private final Origin origin;

    /// Null once it is closed.
    private volatile @Nullable Kind kind = Kind.UNASSIGNED;

    private Connection(Channel channel, Origin origin) {
      this.channel = channel;
      this.origin = origin;
    }

    boolean isAssigned() {
      var current = kind;
      return current == Kind.CLIENT || current == Kind.MEMBER;
    }
  }

  private final long descriptorsMax;
  private final long heapBytes;
  private final Map<Kind, Integer> counts = new EnumMap<>(Kind.class);
  private final Map<Refusal, Long> refusals = new EnumMap<>(Refusal.class);
  private final Map<LimitedPort, Integer> countByPort = new HashMap<>();

  /// The connections that may be displaced, least recently used first.
  private final Map<Origin, SequencedSet<Connection>> displaceable = new HashMap<>();

  private long storageDescriptors;
  private long lastLogNanos = Ticker.systemTicker().nanoTime() - LOG_INTERVAL_NANOS;

  /// The limit of a process with these resources.
  public ConnectionLimit(long descriptorsMax, long heapBytes) {
    this.descriptorsMax = Math.min(descriptorsMax, Integer.MAX_VALUE);
    this.heapBytes = heapBytes;
  }

  /// The limit that all servers of this process share, as they share its descriptors.
  public static ConnectionLimit ofProcess() {
    return PROCESS;
  }

  /// Sets descriptors aside for one store, and returns the action that gives them back.
  ///
  /// @param engineFilesMax the files that RocksDB keeps open; negative if it has no limit
  public Runnable reserveForStore(int engineFilesMax) {
    long files = STORE_DESCRIPTORS + (engineFilesMax < 0 ? descriptorsMax / 2 : engineFilesMax);
    addStorage(files);
    return () -> addStorage(-files);
  }

  private synchronized void addStorage(long descriptors) {
    storageDescriptors += descriptors;
  }

  /// The most connections that are kept open. A third of the spare descriptors is left for outgoing
  /// connections and a growing Raft log. Clients get some even if storage is allowed them all.
  public synchronized int connectionsMax() {
    long spare = descriptorsMax - PROCESS_DESCRIPTORS - storageDescriptors;
    long byDescriptors = Math.max(spare * 2 / 3, descriptorsMax / 8);
    return (int)
        Math.max(CONNECTIONS_MIN, Math.min(byDescriptors, heapBytes / HEAP_BYTES_PER_CONNECTION));
  }

  /// The most connections that clients can hold.
  public int clientsMax() {
    return connectionsMax() / 4 * 3;
  }

  synchronized int count(Kind kind) {
    return counts.getOrDefault(kind, 0);
  }

  synchronized long refusals(Refusal reason) {
    return refusals.getOrDefault(reason, 0L);
  }

  /// Counts a new connection, or returns null if no room can be made for it.
  synchronized @Nullable Connection accept(LimitedPort port, Channel channel) {
    var host = channel.remoteAddress() instanceof InetSocketAddress peer ? peer.getAddress() : null;
    var origin = new Origin(port, host);
    int max = connectionsMax();
    boolean isPortFull = countByPort.getOrDefault(port, 0) >= port.connectionsMax();
    boolean isFull = count(Kind.UNASSIGNED) + assigned() >= max;
    if ((isPortFull || isFull)
        && (count(Kind.CLOSING) >= max / 8 || !displace(isPortFull ? port : null))) {
      record(Refusal.NO_ROOM, origin);
      return null;
    }
    counts.merge(Kind.UNASSIGNED, 1, Integer::sum);
    countByPort.merge(port, 1, Integer::sum);
    return new Connection(channel, origin);
  }

  private int assigned() {
    return count(Kind.CLIENT) + count(Kind.MEMBER);
  }

  /// Closes an unassigned connection of `port`, or of any port if that is null.
  private boolean displace(@Nullable LimitedPort port) {
    var largest =
        displaceable.entrySet().stream()
            .filter(entry -> port == null || entry.getKey().port.equals(port))
            .map(Map.Entry::getValue)
            .max(Comparator.comparingInt(SequencedSet::size));
    if (largest.isEmpty()) {
      return false;
    }
    var victim = largest.get().getFirst();
    move(victim, Kind.CLOSING);
    record(Refusal.DISPLACED, victim.origin);
    LimitedPort.abort(victim.channel);
    return true;
  }

  /// Makes an unassigned connection the last of its host to be displaced. Until the first call of
  /// this method it has no event loop that could close it.
  synchronized void touch(Connection connection) {
    if (connection.kind == Kind.UNASSIGNED) {
      displaceable
          .computeIfAbsent(connection.origin, _ -> new LinkedHashSet<>())
          .addLast(connection);
    }
  }

  /// Assigns the connection to `kind` if there is room, and returns whether its call may proceed.
  synchronized boolean assign(Connection connection, Kind kind) {
    if (connection.kind != Kind.UNASSIGNED) {
      return connection.isAssigned();
    }
    boolean isMember = kind == Kind.MEMBER;
    if (assigned() < connectionsMax() / 8 * 7 && (isMember || count(Kind.CLIENT) < clientsMax())) {
      move(connection, kind);
      return true;
    }
    if (isMember) {
      touch(connection);
    } else {
      record(Refusal.CLIENT_LIMIT, connection.origin);
    }
    return isMember;
  }

  /// Stops counting a connection. Idempotent.
  synchronized void release(Connection connection) {
    if (connection.kind != null) {
      move(connection, null);
      countByPort.computeIfPresent(connection.origin.port, (_, n) -> n == 1 ? null : n - 1);
    }
  }

  private void move(Connection connection, @Nullable Kind to) {
    var from = connection.kind;
    if (from != null) {
      counts.merge(from, -1, Integer::sum);
    }
    if (to != null) {
      counts.merge(to, 1, Integer::sum);
    }
    connection.kind = to;
    var group = displaceable.get(connection.origin);
    if (group != null && group.remove(connection) && group.isEmpty()) {
      displaceable.remove(connection.origin);
    }
  }

  private void record(Refusal reason, Origin origin) {
    refusals.merge(reason, 1L, Long::sum);
    long now = Ticker.systemTicker().nanoTime();
    if (now - lastLogNanos >= LOG_INTERVAL_NANOS) {
      lastLogNanos = now;
      log.atWarn()
          .addKeyValue("port", origin.port.flag())
          .addKeyValue("from", origin.host)
          .addKeyValue("clients", count(Kind.CLIENT))
          .addKeyValue("unassigned", count(Kind.UNASSIGNED))
          .addKeyValue("limit", connectionsMax())
          .log(
              "too many connections; refusing the excess. Look for a client that leaks them, or"
                  + " raise the descriptor limit (ulimit -n) and the memory");
    }
  }
}
