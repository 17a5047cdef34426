package dev.cairn.store.snapshot;

import dev.cairn.engine.replicated.Region;
import dev.cairn.store.peer.RegionMap;
import dev.cairn.store.region.PeerState;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/// Makes room among the keys for a snapshot of a Region that has taken others over: this store may
/// still hold peers of those, which lag as far behind as the one that the snapshot is for. Each is
/// asked to stand still; then the snapshot replaces the data of all of them at once, so that no
/// crash leaves only some.
///
/// Thread-safe.
public final class RoomMaker {
  private final RegionMap regions;
  private final LongConsumer ask;
  private final ReentrantLock lock = new ReentrantLock();
  private final List<Wish> wishes = new ArrayList<>();
  private volatile boolean wishing;

  private record Wish(
      Region wanted,
      List<Long> absorbed,
      Set<Long> asked,
      List<PeerState> gone,
      Consumer<List<PeerState>> then) {}

  /// @param ask asks this store's peer of a Region to stand still and then be [#gone]
  public RoomMaker(RegionMap regions, LongConsumer ask) {
    this.regions = regions;
    this.ask = ask;
  }

  /// Calls `then`, with the peers that gave way, once nobody else here has any of the Region's
  /// keys.
  ///
  /// @param absorbed the Regions whose peers give way; others are waited for
  void make(Region wanted, List<Long> absorbed, Consumer<List<PeerState>> then) {
    var wish = new Wish(wanted, absorbed, new HashSet<>(), new ArrayList<>(), then);
    lock.lock();
    try {
      wishes.add(wish);
      wishing = true;
    } finally {
      lock.unlock();
    }
    changed();
  }

  /// A peer that was asked stands still: its keys are free.
  void gone(PeerState peer) {
    long region = peer.region().id();
    lock.lock();
    try {
      wishes.stream()
          .filter(wish -> wish.absorbed().contains(region))
          .filter(wish -> regions.others(wish.wanted()).contains(region))
          .forEach(wish -> wish.gone().add(peer));
    } finally {
      lock.unlock();
    }
    regions.remove(region);
    regions.release(region);
  }

  /// Something else has become free, or of another owner.
  public void changed() {
    if (!wishing) {
      return;
    }
    var ready = new ArrayList<Wish>();
    var toAsk = new ArrayList<Long>();
    lock.lock();
    try {
      for (var wish : List.copyOf(wishes)) {
        var others = regions.others(wish.wanted());
        if (others.isEmpty()) {
          wishes.remove(wish);
          ready.add(wish);
        }
        others.stream()
            .filter(wish.absorbed()::contains)
            .filter(wish.asked()::add)
            .forEach(toAsk::add);
      }
      wishing = !wishes.isEmpty();
    } finally {
      lock.unlock();
    }
    toAsk.forEach(ask::accept);
    ready.forEach(wish -> wish.then().accept(List.copyOf(wish.gone())));
  }
}
