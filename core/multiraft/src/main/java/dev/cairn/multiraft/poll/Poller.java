package dev.cairn.multiraft.poll;

import dev.cairn.base.env.Loop;
import dev.cairn.multiraft.metrics.RaftstoreMetrics;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jctools.queues.MpscUnboundedArrayQueue;

/// Drives actors in rounds on one loop.
///
/// A round delivers messages to every ready actor, and to a few that become ready meanwhile. It
/// ends with `endOfRound`, which submits their writes together.
///
/// The poller also ticks its actors. Two ticks are always at least one interval apart, even after a
/// thread stall, because leases rely on followers not ticking faster than real time.
///
/// @param <M> the message type
public final class Poller<M> {
  private static final int MESSAGES_PER_TURN = 4096;
  private static final int CHUNK = 256;

  /// How many late actors may join a round. Related messages, such as a commit's writes to two
  /// Regions, do not always arrive together.
  private static final int LATE_ACTORS_MAX = 16;

  private final Loop loop;
  private final SchedulingDelay delay;
  private final RaftstoreMetrics metrics;
  private final Runnable endOfRound;
  private final MpscUnboundedArrayQueue<Mailbox<M>> ready = new MpscUnboundedArrayQueue<>(CHUNK);
  private final AtomicBoolean scheduled = new AtomicBoolean();
  private final Set<Mailbox<M>> mailboxes = new LinkedHashSet<>();

  /// Runs on `loop`; calls `endOfRound` there after each round.
  public Poller(Loop loop, SchedulingDelay delay, RaftstoreMetrics metrics, Runnable endOfRound) {
    this.metrics = metrics;
    this.delay = delay;
    this.loop = loop;
    this.endOfRound = endOfRound;
  }

  /// Ticks all actors every `interval` from now on.
  public void startTicking(Duration interval) {
    loop.schedule(interval, () -> tickAll(interval));
  }

  private void tickAll(Duration interval) {
    long startNanos = metrics.startTimer();
    for (var mailbox : new ArrayList<>(mailboxes)) {
      mailbox.tick();
    }
    // Reschedule only now, so that an actor delayed by others still gets a full interval.
    startTicking(interval);
    endOfRound.run();
    metrics.onTickRound(startNanos);
  }

  /// Creates a mailbox for `actor`. Messages are delivered at once; ticks start with [#add].
  public Mailbox<M> createMailbox(Actor<M> actor) {
    return new Mailbox<>(actor, this);
  }

  /// Starts ticking the mailbox's actor.
  public void add(Mailbox<M> mailbox) {
    loop.execute(() -> mailboxes.add(mailbox));
  }

  /// Suspends the actor's ticks until [#resume]. Call on the poller's thread.
  void pause(Mailbox<M> mailbox) {
    mailboxes.remove(mailbox);
  }

  /// Resumes the actor's ticks. Call on the poller's thread.
  void resume(Mailbox<M> mailbox) {
    mailboxes.add(mailbox);
  }

  void remove(Mailbox<M> mailbox) {
    loop.execute(() -> mailboxes.remove(mailbox));
  }

  void enqueue(Mailbox<M> mailbox) {
    ready.offer(mailbox);
  }

  /// Schedules a round, unless one is scheduled. Any thread.
  public void wake() {
    if (!scheduled.get() && scheduled.compareAndSet(false, true)) {
      delay.onScheduled();
      loop.execute(this::runRound);
    }
  }

  private void runRound() {
    long startNanos = delay.onStarted();
    scheduled.set(false);
    int limit = ready.size() + LATE_ACTORS_MAX;
    for (int i = 0; i < limit; i++) {
      var mailbox = ready.poll();
      if (mailbox == null) {
        if (i == 0) {
          // The previous round already drained the queue.
          return;
        }
        break;
      }
      if (mailbox.runTurn(MESSAGES_PER_TURN)) {
        ready.offer(mailbox);
      }
    }
    endOfRound.run();
    metrics.onReadyRound(startNanos);
    if (!ready.isEmpty()) {
      wake();
    }
  }
}
