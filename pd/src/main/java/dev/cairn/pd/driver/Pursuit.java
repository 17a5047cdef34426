package dev.cairn.pd.driver;

import dev.cairn.base.env.Loop;
import dev.cairn.base.error.CairnException;
import dev.cairn.pd.operator.Order;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/// Runs a multi-Region job in rounds until it is done or times out. The timeout is the time that
/// the client's retry limit would take with exponential backoff. The actual backoff is capped at
/// one second, because the obstacle, usually another operator, is often gone by then.
///
/// Runs on its loop's thread.
public final class Pursuit {
  private static final Duration POLL = Duration.ofMillis(100);
  private static final long PAUSE_FIRST_MILLIS = 100;
  private static final long PAUSE_MAX_MILLIS = 1_000;

  /// Caps the timeout at a little over a day.
  private static final int DOUBLINGS_MAX = 20;

  /// Receives the job's outcome.
  public interface Client {
    /// Whether the client has stopped waiting. If so, no other method is called.
    boolean isGone();

    /// Called when the job is done or has timed out.
    void ended();

    /// Called when PD cannot continue the job.
    void failed(CairnException cause);
  }

  private final Loop loop;
  private final Consumer<List<Order>> orders;
  private final Wish wish;
  private final long patienceMillis;
  private final Client client;
  private long pauseMillis = PAUSE_FIRST_MILLIS;
  private long pausedMillis;

  private Pursuit(
      Loop loop, Consumer<List<Order>> orders, Wish wish, long retriesMax, Client client) {
    this.loop = loop;
    this.orders = orders;
    this.wish = wish;
    this.patienceMillis = patienceMillis(retriesMax);
    this.client = client;
  }

  private static long patienceMillis(long retries) {
    return PAUSE_FIRST_MILLIS * ((1L << Math.min(retries, DOUBLINGS_MAX)) - 1);
  }

  /// Starts the job on `loop` with a timeout derived from `retriesMax`. `orders` receives the
  /// commands to send.
  public static void begin(
      Loop loop, Consumer<List<Order>> orders, Wish wish, long retriesMax, Client client) {
    loop.execute(new Pursuit(loop, orders, wish, retriesMax, client)::look);
  }

  private void look() {
    if (client.isGone()) {
      return;
    }
    List<Order> made;
    try {
      made = wish.pursue();
    } catch (CairnException e) {
      client.failed(e);
      return;
    }
    orders.accept(made);
    if (wish.isDone()) {
      client.ended();
    } else if (wish.isUnderWay()) {
      loop.schedule(POLL, this::look);
    } else if (pausedMillis < patienceMillis) {
      wish.newRound();
      loop.schedule(Duration.ofMillis(pauseMillis), this::look);
      pausedMillis += pauseMillis;
      pauseMillis = Math.min(PAUSE_MAX_MILLIS, 2 * pauseMillis);
    } else {
      client.ended();
    }
  }
}
