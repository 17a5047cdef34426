package dev.cairn.sim.runtime;

import java.util.ArrayList;
import java.util.List;

/// The simulated network. Each directed link has its own latency, loss rate and partition state.
public final class SimNetwork {
  private final World world;
  private final SeededRandom random;
  private final List<List<Link>> links = new ArrayList<>();

  /// One direction between two machines. A new link is lossless and ordered.
  public static final class Link {
    private static final long MIN_NANOS = 50_000;
    private static final long MAX_NANOS = 800_000;

    private long minNanos = MIN_NANOS;
    private long maxNanos = MAX_NANOS;
    private double loss;
    private double duplication;
    private boolean ordered = true;
    private boolean cut;
    private boolean refused;
    private long lastArrivalNanos;

    public void setLatency(long minNanos, long maxNanos) {
      this.minNanos = minNanos;
      this.maxNanos = maxNanos;
    }

    public void resetLatency() {
      setLatency(MIN_NANOS, MAX_NANOS);
    }

    /// Sets the fraction of messages that are dropped, from 0 to 1.
    public void setLossRate(double rate) {
      loss = rate;
    }

    /// Sets the fraction of messages that are duplicated, from 0 to 1.
    public void setDuplicationRate(double rate) {
      duplication = rate;
    }

    /// Sets whether messages arrive in sending order.
    public void setOrdered(boolean inOrder) {
      ordered = inOrder;
    }

    /// Drops all messages, including those in flight.
    public void cut() {
      cut = true;
    }

    /// Like [#cut], but the sender sees that its connection is broken.
    public void refuse() {
      cut = true;
      refused = true;
    }

    /// Undoes [#cut] and [#refuse].
    public void reconnect() {
      cut = false;
      refused = false;
    }

    public boolean isRefused() {
      return refused;
    }

    public boolean isCut() {
      return cut;
    }

    /// Clears all faults. Messages in flight keep their delay.
    public void heal() {
      resetLatency();
      setLossRate(0);
      setDuplicationRate(0);
      ordered = true;
      reconnect();
    }
  }

  /// The immediate result of sending a message.
  public enum SendStatus {
    /// The message is in flight.
    SENT,
    /// The message was dropped; a real sender would not notice.
    LOST,
    /// The link is cut.
    CUT
  }

  /// Fully connects that many machines, numbered from 0.
  public SimNetwork(World world, int machines, SeededRandom random) {
    this.world = world;
    this.random = random;
    for (int from = 0; from < machines; from++) {
      var row = new ArrayList<Link>();
      for (int to = 0; to < machines; to++) {
        row.add(new Link());
      }
      links.add(row);
    }
  }

  public int machineCount() {
    return links.size();
  }

  public Link link(int from, int to) {
    return links.get(from).get(to);
  }

  public List<Link> allLinks() {
    return links.stream().flatMap(List::stream).toList();
  }

  /// Sends a message. `onArrival` runs once for each copy that arrives.
  public SendStatus send(int from, int to, Runnable onArrival) {
    var link = link(from, to);
    if (link.cut) {
      return SendStatus.CUT;
    }
    if (random.nextBoolean(link.loss)) {
      return SendStatus.LOST;
    }
    int copies = random.nextBoolean(link.duplication) ? 2 : 1;
    for (int copy = 0; copy < copies; copy++) {
      long arrival = world.now() + random.logUniform(link.minNanos, link.maxNanos);
      if (link.ordered) {
        arrival = Math.max(arrival, link.lastArrivalNanos + 1);
        link.lastArrivalNanos = arrival;
      }
      world.after(
          arrival - world.now(),
          () -> {
            // A cut also drops messages in flight.
            if (!link.cut) {
              onArrival.run();
            }
          });
    }
    return SendStatus.SENT;
  }
}
