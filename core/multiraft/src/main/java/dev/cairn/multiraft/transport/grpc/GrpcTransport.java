package dev.cairn.multiraft.transport.grpc;

import dev.cairn.base.env.Env;
import dev.cairn.base.env.Loop;
import dev.cairn.base.env.Periodic;
import dev.cairn.multiraft.transport.AddressBook;
import dev.cairn.multiraft.transport.ByteRateLimiter;
import dev.cairn.multiraft.transport.GroupMessage;
import dev.cairn.multiraft.transport.OutgoingSnapshot;
import dev.cairn.multiraft.transport.Transport;
import dev.cairn.multiraft.transport.TransportListener;
import dev.cairn.rpc.channel.ChannelPool;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends messages over gRPC, with one [StoreLink] per destination store, created on first use.
///
/// Thread-safe.
public final class GrpcTransport implements Transport, AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(GrpcTransport.class);
  private static final Duration IDLE_CHECK_INTERVAL = Duration.ofSeconds(1);

  private final ChannelPool channels;
  private final StoreLink.Dependencies dependencies;
  private final Loop loop;
  private final Loop fileReader;
  private final SnapshotSender snapshots;
  private final ConcurrentHashMap<Long, StoreLink> links = new ConcurrentHashMap<>();
  private volatile @Nullable TransportListener inbound;

  /// Creates a transport with the given link settings.
  public GrpcTransport(
      LongSupplier cluster,
      AddressBook addresses,
      ChannelPool channels,
      ByteRateLimiter snapshotLimiter,
      Env env,
      LinkConfig config) {
    this.channels = channels;
    Consumer<Throwable> onBug =
        bug ->
            log.atError()
                .setCause(bug)
                .log("snapshot sending has stopped; restart the store and report this bug");
    this.loop = env.loops().open("store-links", onBug);
    this.fileReader = env.loops().open("snap-read", onBug);
    this.dependencies =
        new StoreLink.Dependencies(
            cluster, addresses, channels, this::releaseAddress, env, config, loop);
    this.snapshots = new SnapshotSender(dependencies, snapshotLimiter, fileReader, this::link);
    Periodic.runLater(loop, IDLE_CHECK_INTERVAL, this::checkIdleLinks);
  }

  /// Sets the listener for unreachable and removed stores. Call it before the first message.
  public void attach(TransportListener listener) {
    inbound = listener;
  }

  /// For each destination store, the number of messages dropped because it was unreachable.
  public Map<Long, Long> unreachableCounts() {
    var counts = new HashMap<Long, Long>();
    links.forEach((store, link) -> counts.put(store, link.unreachableCount()));
    return counts;
  }

  private void checkIdleLinks() {
    links.values().forEach(StoreLink::checkIdle);
  }

  /// Closes the connections to an address unless another link uses it: a replacement store may have
  /// the address of the old one.
  private void releaseAddress(String address) {
    if (links.values().stream().noneMatch(link -> link.address().equals(address))) {
      channels.drop(address);
    }
  }

  @Override
  public void send(GroupMessage message) {
    var link = link(message.to().store());
    if (link != null) {
      link.send(message);
    }
  }

  /// Returns null before [#attach].
  private @Nullable StoreLink link(long store) {
    var listener = inbound;
    return listener == null
        ? null
        : links.computeIfAbsent(store, id -> new StoreLink(id, dependencies, listener));
  }

  @Override
  public void flush() {
    links.values().forEach(StoreLink::flush);
  }

  @Override
  public void sendSnapshot(
      GroupMessage.OfRaft message, OutgoingSnapshot snapshot, Consumer<SnapshotResult> done) {
    snapshots.send(message, snapshot, done);
  }

  @Override
  public void sendFiles(
      GroupMessage.EntryFiles message, OutgoingSnapshot files, Consumer<SnapshotResult> done) {
    snapshots.send(message, files, done);
  }

  @Override
  public void locate(long store, Consumer<String> found) {
    dependencies
        .addresses()
        .find(
            store,
            lookup -> {
              if (lookup instanceof AddressBook.StoreAddress.At(var address)) {
                found.accept(address);
              }
            });
  }

  /// Closes all streams.
  @Override
  public void close() {
    loop.close();
    fileReader.close();
    links.values().forEach(StoreLink::close);
  }
}
