package dev.cairn.raft.simulation;

import dev.cairn.raft.Message;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;

/// A simulated network that drops, duplicates and reorders messages and partitions peers.
final class Network {
  private static final int MAX_UNDER_WAY = 400;

  private final SplittableRandom random;
  private final List<Message> underWay = new ArrayList<>();
  private final long[] cut = new long[64];
  private final List<DelayedMessage> late = new ArrayList<>();
  private long now;
  private double loss;
  private double doubling;
  private double reordering;
  private double lateness;

  private record DelayedMessage(Message message, long due) {}

  Network(SplittableRandom random) {
    this.random = random;
  }

  void configure(EventWeights weights) {
    loss = weights.loss;
    doubling = weights.doubling;
    reordering = weights.reordering;
    lateness = weights.lateness;
  }

  /// Delivers all further messages immediately and in order.
  void disableFaults() {
    loss = 0;
    doubling = 0;
    reordering = 0;
    lateness = 0;
    late.forEach(one -> underWay.add(one.message));
    late.clear();
  }

  /// Releases delayed messages that are due.
  void advanceTime(long time) {
    now = time;
    for (int i = late.size() - 1; i >= 0; i--) {
      if (late.get(i).due <= now) {
        underWay.add(late.remove(i).message);
      }
    }
  }

  /// Drops all messages in one direction.
  void cut(long from, long to) {
    cut[(int) from] |= 1L << to;
  }

  void heal() {
    Arrays.fill(cut, 0);
  }

  void send(Message message) {
    if (random.nextDouble() < loss || (cut[(int) message.from()] & (1L << message.to())) != 0) {
      return;
    }
    if (random.nextDouble() < lateness) {
      late.add(new DelayedMessage(message, now + random.nextInt(150)));
      return;
    }
    underWay.add(message);
    if (random.nextDouble() < doubling) {
      underWay.add(message);
    }
    if (underWay.size() > MAX_UNDER_WAY) {
      take(random.nextInt(underWay.size()));
    }
  }

  boolean isEmpty() {
    return underWay.isEmpty();
  }

  Message next() {
    boolean outOfOrder = random.nextDouble() < reordering;
    return take(outOfOrder ? random.nextInt(underWay.size()) : 0);
  }

  private Message take(int position) {
    return underWay.remove(position);
  }
}
