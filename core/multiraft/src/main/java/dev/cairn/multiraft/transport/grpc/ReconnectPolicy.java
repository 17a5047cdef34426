package dev.cairn.multiraft.transport.grpc;

import dev.cairn.base.env.RandomSource;
import dev.cairn.rpc.channel.Backoff;
import java.time.Duration;

/// Decides when a broken link reconnects and whether to log the failure.
///
/// | failure | next attempt |
/// |---|---|
/// | the store or PD is unreachable | exponential backoff, see [LinkConfig] |
/// | PD has no store with the id | the same; once a minute after ten minutes of only this failure |
///
/// A failure is logged once per outage, and at most once a minute if the link flaps. Retries never
/// stop for an unregistered store, which may just be the last to start. Times are monotonic
/// nanoseconds. Not thread-safe.
final class ReconnectPolicy {

  /// A connection that breaks sooner than this does not reset the backoff.
  private static final long STABLE_CONNECTION_NANOS = Duration.ofSeconds(1).toNanos();

  private static final long SLOW_RETRY_AFTER_NANOS = Duration.ofMinutes(10).toNanos();
  private static final Duration SLOW_RETRY_INTERVAL = Duration.ofMinutes(1);
  private static final long LOG_INTERVAL_NANOS = Duration.ofMinutes(1).toNanos();

  private final Backoff backoff;
  private boolean connected;
  private long connectedNanos;
  private boolean unregistered;
  private long unregisteredNanos;
  private boolean failureLogged;
  private boolean everLogged;
  private long loggedNanos;

  ReconnectPolicy(LinkConfig config, RandomSource random) {
    this.backoff = new Backoff(config.retryInterval(), config.maxRetryInterval(), random);
  }

  /// Returns the delay after a failed or broken connection.
  Duration afterFailure(long now) {
    if (connected && now - connectedNanos >= STABLE_CONNECTION_NANOS) {
      backoff.reset();
    }
    connected = false;
    unregistered = false;
    return backoff.next();
  }

  /// Returns the delay after PD reported the store as unregistered.
  Duration afterUnregistered(long now) {
    connected = false;
    if (!unregistered) {
      unregistered = true;
      unregisteredNanos = now;
    }
    return now - unregisteredNanos >= SLOW_RETRY_AFTER_NANOS ? SLOW_RETRY_INTERVAL : backoff.next();
  }

  /// Returns whether to log the current failure, and if so marks it as logged.
  boolean shouldLogFailure(long now) {
    if (failureLogged || (everLogged && now - loggedNanos < LOG_INTERVAL_NANOS)) {
      return false;
    }
    failureLogged = true;
    everLogged = true;
    loggedNanos = now;
    return true;
  }

  /// Records a successful connection. Returns whether to log it, which is when the failure was
  /// logged.
  boolean onConnected(long now) {
    connected = true;
    connectedNanos = now;
    unregistered = false;
    boolean logRecovery = failureLogged;
    failureLogged = false;
    return logRecovery;
  }
}
