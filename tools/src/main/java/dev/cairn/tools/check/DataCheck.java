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
final class DataCheck {
  private static final int REGIONS_AT_ONCE = 8;
  private static final int ATTEMPTS = 5;

  /// Longer than an election or a leader transfer makes a Region unavailable.
  private static final Duration REFUSES_AT_MOST = Duration.ofSeconds(6);

  private static final Duration PAUSE_FIRST = Duration.ofMillis(5);
  private static final Duration PAUSE_MAX = Duration.ofMillis(250);

  private final ClusterView view;
  private final Function<Long, StoreDebug> debug;
  private final Function<Long, Optional<PdRegion>> pd;
  private final Duration patience;
  private final ConcurrentLinkedQueue<Problem> problems = new ConcurrentLinkedQueue<>();
  private final AtomicLong regions = new AtomicLong();
  private final AtomicLong replicas = new AtomicLong();
  private final AtomicLong pairs = new AtomicLong();

  /// Creates a check of the Regions in `view`.
  ///
  /// @param debug the Debug client for a store ID
  /// @param pd looks up a Region's current metadata in PD
  /// @param patience how long to wait for one Region's checksums
  DataCheck(
      ClusterView view,
      Function<Long, StoreDebug> debug,
      Function<Long, Optional<PdRegion>> pd,
      Duration patience) {
    this.view = view;
    this.debug = debug;
    this.pd = pd;
    this.patience = patience;
  }

  /// Compares all Regions. `progress` receives the number finished, on any thread.
  List<Problem> run(LongConsumer progress) {
    var done = new AtomicLong();
    var tasks = new ArrayList<Runnable>();
    for (var known : view.regions()) {
      tasks.add(() -> {
        compare(known);
        progress.accept(done.incrementAndGet());
      });
    }
    AtOnce.run(tasks, REGIONS_AT_ONCE);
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

  private void compare(PdRegion known) {
    var region = known.region();
    long begun = System.nanoTime();
    long deadline = begun + patience.toNanos();
    long refusalsEnd = begun + Math.min(REFUSES_AT_MOST.toNanos(), patience.toNanos());
    var why = "";
    int incomplete = 0;
    while (incomplete < ATTEMPTS && System.nanoTime() - deadline < 0) {
      if (!why.isEmpty()) {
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
          var found = ask(region, leader, deadline);
          if (found.missing().isEmpty()) {
            compared(found.replicas());
            return;
          }
          why = found.missing();
          incomplete++;
          continue;
        }
        why = "no peer is the leader";
      } catch (StatusRuntimeException refused) {
        why = Refusal.text(refused);
      }
      if (System.nanoTime() - refusalsEnd >= 0) {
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
                .formatted(region.id(), RangeText.of(region.range()), why)));
  }

  private void compared(Replicas found) {
    regions.incrementAndGet();
    replicas.addAndGet(found.sums().size());
    pairs.addAndGet(found.sums().getFirst().checksum().pairs());
    found.difference().ifPresent(problems::add);
  }

  /// The peers on stores that responded.
  private List<Peer> reachable(Region region) {
    return region.peers().stream().filter(peer -> view.hasTold(peer.store())).toList();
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
      } catch (StatusRuntimeException busy) {
        if (busy.getStatus().getCode() != Status.Code.UNAVAILABLE
            || System.nanoTime() - deadline >= 0) {
          throw busy;
        }
        pause = pauseLonger(pause);
      }
    }
  }

  private record Found(Replicas replicas, String missing) {}

  private Found ask(Region region, Peer leader, long deadline) {
    var sums = new ArrayList<Replicas.Sum>();
    long before = newestIndex(properties(leader, region, deadline));
    debug.apply(leader.store()).takeChecksum(region.id());
    var first =
        await(
            leader,
            region,
            deadline,
            checksums -> last(checksums).filter(at -> at.at().index() > before));
    if (first.isEmpty()) {
      return new Found(new Replicas(region, sums), missing(leader, region, 0));
    }
    long index = first.get().at().index();
    sums.add(sum(leader, leader, first.get()));
    for (var peer : reachable(region)) {
      if (peer.id() != leader.id()) {
        var other = await(peer, region, deadline, checksums -> at(checksums, index));
        if (other.isEmpty()) {
          return new Found(new Replicas(region, sums), missing(peer, region, index));
        }
        sums.add(sum(peer, leader, other.get()));
      }
    }
    return new Found(new Replicas(region, sums), "");
  }

  private Replicas.Sum sum(Peer peer, Peer leader, RegionChecksum checksum) {
    return new Replicas.Sum(
        peer.store(), view.name(peer.store()), peer.id(), peer.id() == leader.id(), checksum);
  }

  private String missing(Peer peer, Region region, long index) {
    var here = debug.apply(peer.store()).peer(region.id());
    return String.format(
        Locale.ROOT,
        "%s has no checksum of the Region%s; its applied index is %s",
        view.name(peer.store()),
        index == 0 ? "" : " at log index " + index,
        here.map(known -> Long.toString(known.applied())).orElse("unknown"));
  }

  private static long newestIndex(PeerProperties properties) {
    return last(properties.checksums()).map(newest -> newest.at().index()).orElse(0L);
  }

  private static Optional<RegionChecksum> last(List<RegionChecksum> checksums) {
    return checksums.isEmpty() ? Optional.empty() : Optional.of(checksums.getLast());
  }

  private static Optional<RegionChecksum> at(List<RegionChecksum> checksums, long index) {
    return checksums.stream().filter(one -> one.at().index() == index).findFirst();
  }

  /// Polls a peer for the checksum until this attempt's time is up. It may never come: the peer may
  /// have skipped that index with a snapshot, or had too many checksums pending.
  private Optional<RegionChecksum> await(
      Peer peer,
      Region region,
      long deadline,
      Function<List<RegionChecksum>, Optional<RegionChecksum>> wanted) {
    long share = System.nanoTime() + patience.toNanos() / ATTEMPTS;
    var pause = PAUSE_FIRST;
    while (true) {
      var found = wanted.apply(properties(peer, region, deadline).checksums());
      long now = System.nanoTime();
      if (found.isPresent() || now - deadline >= 0 || now - share >= 0) {
        return found;
      }
      pause = pauseLonger(pause);
    }
  }

  private static Duration pauseLonger(Duration pause) {
    pause(pause);
    var longer = pause.multipliedBy(2);
    return longer.compareTo(PAUSE_MAX) < 0 ? longer : PAUSE_MAX;
  }

  private static void pause(Duration pause) {
    try {
      Thread.sleep(pause);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", interrupted);
    }
  }
}
