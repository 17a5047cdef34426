package dev.cairn.tools.check;

import dev.cairn.engine.replicated.Peer;
import dev.cairn.engine.replicated.Region;
import dev.cairn.server.region.PeerProperties;
import dev.cairn.store.inspect.RegionChecksum;
import dev.cairn.tools.check.ClusterView.PdRegion;
import dev.cairn.tools.check.Problem.Kind;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// Compares the data of replicas. A Region's leader proposes a log entry at which every peer
/// computes a checksum, and the checksums are then collected.
///
/// Replicas on unreachable stores are skipped; that is reported separately. Single use, from one
/// thread.
final class ReplicaDataCheck {
  private static final int PARALLELISM = 8;
  private static final int ATTEMPTS = 5;

  /// Longer than an election or a leader transfer makes a Region unavailable.
  private static final Duration UNAVAILABLE_MAX = Duration.ofSeconds(6);

  private static final Duration PAUSE_FIRST = Duration.ofMillis(5);
  private static final Duration PAUSE_MAX = Duration.ofMillis(250);

  private final ClusterView view;
  private final Function<Long, StoreDebugClient> debug;
  private final Function<Long, Optional<PdRegion>> pd;
  private final Duration timeout;
  private final ConcurrentLinkedQueue<Problem> problems = new ConcurrentLinkedQueue<>();
  private final AtomicLong regions = new AtomicLong();
  private final AtomicLong replicas = new AtomicLong();
  private final AtomicLong pairs = new AtomicLong();

  /// Creates a check of the Regions in `view`.
  ///
  /// @param debug the Debug client for a store ID
  /// @param pd looks up a Region's current metadata in PD
  /// @param timeout how long to wait for one Region's checksums
  ReplicaDataCheck(
      ClusterView view,
      Function<Long, StoreDebugClient> debug,
      Function<Long, Optional<PdRegion>> pd,
      Duration timeout) {
    this.view = view;
    this.debug = debug;
    this.pd = pd;
    this.timeout = timeout;
  }

  /// Compares all Regions. `progress` receives the number finished, on any thread.
  List<Problem> run(LongConsumer progress) {
    var done = new AtomicLong();
    var tasks = new ArrayList<Runnable>();
    for (var pdRegion : view.regions()) {
      tasks.add(() -> {
        compare(pdRegion);
        progress.accept(done.incrementAndGet());
      });
    }
    ParallelRunner.run(tasks, PARALLELISM);
    return problems.stream().sorted((a, b) -> Long.compare(a.region(), b.region())).toList();
  }

  /// The number of Regions compared.
  long regions() {
    return regions.get();
  }

  /// The number of replicas compared.
  long replicas() {
    return replicas.get();
  }

  /// The number of pairs in them, counting each once.
  long pairs() {
    return pairs.get();
  }

  private void compare(PdRegion pdRegion) {
    var region = pdRegion.region();
    long startNanos = System.nanoTime();
    long deadline = startNanos + timeout.toNanos();
    long unavailableDeadline = startNanos + Math.min(UNAVAILABLE_MAX.toNanos(), timeout.toNanos());
    var reason = "";
    int incomplete = 0;
    while (incomplete < ATTEMPTS && System.nanoTime() - deadline < 0) {
      if (!reason.isEmpty()) {
        var now = pd.apply(region.id());
        if (now.isEmpty()) {
          // Merged into another Region since the scan.
          return;
        }
        region = now.get().region();
      }
      try {
        var leader = leader(region, deadline);
        if (leader != null) {
          var found = collectChecksums(region, leader, deadline);
          if (found.missing().isEmpty()) {
            recordComparison(found.replicas());
            return;
          }
          reason = found.missing();
          incomplete++;
          continue;
        }
        reason = "no peer is the leader";
      } catch (StatusRuntimeException e) {
        reason = GrpcErrorText.text(e);
      }
      if (System.nanoTime() - unavailableDeadline >= 0) {
        break;
      }
      pause(PAUSE_MAX);
    }
    problems.add(
        new Problem(
            Kind.DATA_NOT_COMPARED,
            region.id(),
            0,
            "Region %d (%s): its replicas could not be compared: %s"
                .formatted(region.id(), RangeText.of(region.range()), reason)));
  }

  private void recordComparison(ReplicaChecksums found) {
    regions.incrementAndGet();
    replicas.addAndGet(found.sums().size());
    pairs.addAndGet(found.sums().getFirst().checksum().pairs());
    found.difference().ifPresent(problems::add);
  }

  /// The peers on stores that responded.
  private List<Peer> reachable(Region region) {
    return region.peers().stream().filter(peer -> view.hasResponded(peer.store())).toList();
  }

  private @Nullable Peer leader(Region region, long deadline) {
    for (var peer : reachable(region)) {
      if (properties(peer, region, deadline).isLeader()) {
        return peer;
      }
    }
    return null;
  }

  private PeerProperties properties(Peer peer, Region region, long deadline) {
    var pause = PAUSE_FIRST;
    while (true) {
      try {
        return debug.apply(peer.store()).properties(region.id());
      } catch (StatusRuntimeException e) {
        if (e.getStatus().getCode() != Status.Code.UNAVAILABLE
            || System.nanoTime() - deadline >= 0) {
          throw e;
        }
        pause = backOff(pause);
      }
    }
  }

  private record Checksums(ReplicaChecksums replicas, String missing) {}

  private Checksums collectChecksums(Region region, Peer leader, long deadline) {
    var sums = new ArrayList<ReplicaChecksums.ReplicaChecksum>();
    long before = newestIndex(properties(leader, region, deadline));
    debug.apply(leader.store()).takeChecksum(region.id());
    var first =
        await(
            leader,
            region,
            deadline,
            checksums -> last(checksums).filter(at -> at.at().index() > before));
    if (first.isEmpty()) {
      return new Checksums(new ReplicaChecksums(region, sums), missing(leader, region, 0));
    }
    long index = first.get().at().index();
    sums.add(sum(leader, leader, first.get()));
    for (var peer : reachable(region)) {
      if (peer.id() != leader.id()) {
        var other = await(peer, region, deadline, checksums -> at(checksums, index));
        if (other.isEmpty()) {
          return new Checksums(new ReplicaChecksums(region, sums), missing(peer, region, index));
        }
        sums.add(sum(peer, leader, other.get()));
      }
    }
    return new Checksums(new ReplicaChecksums(region, sums), "");
  }

  private ReplicaChecksums.ReplicaChecksum sum(Peer peer, Peer leader, RegionChecksum checksum) {
    return new ReplicaChecksums.ReplicaChecksum(
        peer.store(), view.name(peer.store()), peer.id(), peer.id() == leader.id(), checksum);
  }

  private String missing(Peer peer, Region region, long index) {
    var here = debug.apply(peer.store()).peer(region.id());
    return String.format(
        Locale.ROOT,
        "%s has no checksum of the Region%s; its applied index is %s",
        view.name(peer.store()),
        index == 0 ? "" : " at log index " + index,
        here.map(pdRegion -> Long.toString(pdRegion.applied())).orElse("unknown"));
  }

  private static long newestIndex(PeerProperties properties) {
    return last(properties.checksums()).map(newest -> newest.at().index()).orElse(0L);
  }

  private static Optional<RegionChecksum> last(List<RegionChecksum> checksums) {
    return checksums.isEmpty() ? Optional.empty() : Optional.of(checksums.getLast());
  }

  private static Optional<RegionChecksum> at(List<RegionChecksum> checksums, long index) {
    return checksums.stream().filter(entry -> entry.at().index() == index).findFirst();
  }

  /// Polls a peer for the checksum until this attempt's time is up. It may never come: the peer may
  /// have skipped that index with a snapshot, or had too many checksums pending.
  private Optional<RegionChecksum> await(
      Peer peer,
      Region region,
      long deadline,
      Function<List<RegionChecksum>, Optional<RegionChecksum>> selector) {
    long attemptDeadline = System.nanoTime() + timeout.toNanos() / ATTEMPTS;
    var pause = PAUSE_FIRST;
    while (true) {
      var found = selector.apply(properties(peer, region, deadline).checksums());
      long now = System.nanoTime();
      if (found.isPresent() || now - deadline >= 0 || now - attemptDeadline >= 0) {
        return found;
      }
      pause = backOff(pause);
    }
  }

  private static Duration backOff(Duration pause) {
    pause(pause);
    var longer = pause.multipliedBy(2);
    return longer.compareTo(PAUSE_MAX) < 0 ? longer : PAUSE_MAX;
  }

  static void pause(Duration pause) {
    try {
      Thread.sleep(pause);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", interrupted);
    }
  }
}
