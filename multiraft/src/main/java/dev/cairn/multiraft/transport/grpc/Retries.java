package dev.cairn.multiraft.transport.grpc;

import dev.cairn.base.env.Dice;
import dev.cairn.net.channel.Backoff;
import java.time.Duration;

/// When a link that broke connects again, and whether a line about it is due.
///
/// | what went wrong | next attempt | in the log |
/// |---|---|---|
/// | the store cannot be reached, or PD cannot be asked | with exponential back-off, see [LinkConfig] | once, and at most once a minute if it comes and goes |
/// | PD has no store with that id | the same; after ten minutes of nothing else, once a minute | the same |
///
/// A store that PD does not know may be one that starts last: it is never given up. Times are
/// monotonic nanoseconds. Not thread-safe.
final class Retries {

  /// A connection that lasted for less was none.
  private static final long LASTING_NANOS = Duration.ofSeconds(1).toNanos();

  private static final long PATIENCE_NANOS = Duration.ofMinutes(10).toNanos();
  private static final Duration PARKED = Duration.ofMinutes(1);
  private static final long LINE_NANOS = Duration.ofMinutes(1).toNanos();

  private final Backoff backoff;
  private boolean connected;
  private long connectedNanos;
  private boolean unregistered;
  private long unregisteredNanos;
  private boolean told;
  private boolean everTold;
  private long toldNanos;

  Retries(LinkConfig config, Dice dice) {
    this.backoff = new Backoff(config.retryInterval(), config.maxRetryInterval(), dice);
  }

  /// The store could not be reached, or not any more: how long to wait.
  Duration afterFailure(long now) {
    if (connected && now - connectedNanos >= LASTING_NANOS) {
      backoff.reset();
    }
    connected = false;
    unregistered = false;
    return backoff.next();
  }

  /// PD does not know the store: how long to wait.
  Duration afterUnregistered(long now) {
    connected = false;
    if (!unregistered) {
      unregistered = true;
      unregisteredNanos = now;
    }
    return now - unregisteredNanos >= PATIENCE_NANOS ? PARKED : backoff.next();
  }

  /// Whether to tell people of the trouble that there is; if so, it is told.
  boolean tellOfTrouble(long now) {
    if (told || (everTold && now - toldNanos < LINE_NANOS)) {
      return false;
    }
    told = true;
    everTold = true;
    toldNanos = now;
    return true;
  }

  /// The store is reached; whether to tell people, who have heard of the trouble.
  boolean reached(long now) {
    connected = true;
    connectedNanos = now;
    unregistered = false;
    boolean news = told;
    told = false;
    return news;
  }
}
