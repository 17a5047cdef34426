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

/// Frees the key range of a snapshot whose Region has absorbed others by merges. This store may
/// still hold lagging peers of those sources. Each is asked to stop, and the snapshot then replaces
/// all their data atomically, so that a crash never leaves only some of them.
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

  /// @param ask asks the local peer of a Region to stop and then call [#gone]
  public RoomMaker(RegionMap regions, LongConsumer ask) {
    this.regions = regions;
    this.ask = ask;
  }

  /// Calls `then` with the stopped peers once no other local peer overlaps the Region.
  ///
  /// @param absorbed the Regions whose peers are asked to stop; other overlaps are waited out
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

  /// Frees the range of a peer that has stopped on request.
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

  /// Checks the waiting snapshots again, after a range was freed or changed its owner.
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
