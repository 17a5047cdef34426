package dev.cairn.multiraft.poll;

import java.util.concurrent.atomic.AtomicBoolean;
import org.jctools.queues.MpscUnboundedArrayQueue;

/// The message queue of one actor. Any thread may post; only the actor's poller consumes.
///
/// @param <M> the message type
public final class Mailbox<M> {
  private static final int CHUNK = 64;

  private final MpscUnboundedArrayQueue<M> queue = new MpscUnboundedArrayQueue<>(CHUNK);
  private final AtomicBoolean scheduled = new AtomicBoolean();
  private final Actor<M> actor;
  private final Poller<M> poller;
  private volatile boolean closed;
  private boolean paused;

  Mailbox(Actor<M> actor, Poller<M> poller) {
    this.actor = actor;
    this.poller = poller;
  }

  /// Posts a message that must not be dropped, such as a response that the actor awaits.
  public void post(M message) {
    add(message);
    poller.wake();
  }

  /// Posts a message, or returns false if `limit` are already queued or the mailbox is closed.
  public boolean tryPost(M message, int limit) {
    boolean isQueued = tryPostWithoutWake(message, limit);
    if (isQueued) {
      poller.wake();
    }
    return isQueued;
  }

  /// Like [#tryPost], but the message may wait until [Poller#wake], which must follow soon. So may
  /// a message that is posted at the same moment.
  public boolean tryPostWithoutWake(M message, int limit) {
    if (closed || queue.size() >= limit) {
      return false;
    }
    add(message);
    return true;
  }

  /// Queues a message for the actor's next turn. That comes with another message, with [#wake], or
  /// after the actor's next tick.
  public void postForNextTurn(M message) {
    queue.offer(message);
  }

  /// Gives the actor a turn.
  public void wake() {
    schedule();
    poller.wake();
  }

  private void add(M message) {
    queue.offer(message);
    schedule();
  }

  private void schedule() {
    if (!scheduled.get() && scheduled.compareAndSet(false, true)) {
      poller.enqueue(this);
    }
  }

  /// Stops ticks. Late messages are still delivered, so that their senders get a response.
  public void close() {
    closed = true;
    poller.remove(this);
  }

  public boolean isClosed() {
    return closed;
  }

  /// Suspends ticks. Call on the actor's thread.
  public void pauseTicks() {
    paused = true;
    poller.pause(this);
  }

  /// Resumes ticks. Call on the actor's thread.
  public void resumeTicks() {
    paused = false;
    if (!closed) {
      poller.resume(this);
    }
  }

  /// Delivers up to `limit` queued messages to the actor. Returns whether more may be queued.
  boolean runTurn(int limit) {
    scheduled.set(false);
    for (int i = 0; i < limit; i++) {
      var message = queue.relaxedPoll();
      if (message == null) {
        break;
      }
      actor.receive(message);
    }
    actor.endTurn();
    return !queue.isEmpty();
  }

  void tick() {
    if (!closed && !paused) {
      actor.tick();
      actor.endTurn();
      if (!queue.isEmpty()) {
        wake();
      }
    }
  }
}
