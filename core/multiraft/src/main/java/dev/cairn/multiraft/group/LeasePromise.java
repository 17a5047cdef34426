package dev.cairn.multiraft.group;

import dev.cairn.multiraft.transport.GroupMessage;
import dev.cairn.raft.Message;
import dev.cairn.raft.RaftConfig;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A voter's promise not to vote during the lease that its leader announces, whatever its own
/// timers are. Heartbeat replies confirm it; [LeaseQuorum] is the leader's side.
///
/// The promise must outlive the process. A starting peer assumes a lease of one second, so a longer
/// one is first recorded in the note of the group's log:
///
/// ```
/// note = 0x4C lease in ms (4, big-endian)
/// ```
///
/// Thread: the group's poller.
final class LeasePromise {
  /// Never lower it: peers have promised leases up to this length without recording them.
  private static final int ASSUMED_MILLIS = 1_000;

  private static final byte NOTE_TAG = 0x4C;
  private static final int NOTE_BYTES = 5;

  /// The first tick may follow the heartbeat at once, and a jump of the clock may shorten another.
  private static final int SPARE_TICKS = 2;

  private final Group group;
  private final long tickNanos;

  /// The longest lease that this peer would respect after a restart.
  private int durableMillis;

  private boolean recording;
  private int promisedMillis;

  /// Makes a peer that may have had a leader respect the lease that it last promised.
  LeasePromise(Group group, Duration tick, byte @Nullable [] note) {
    this.group = group;
    this.tickNanos = tick.toNanos();
    boolean isRecorded = note != null && note.length == NOTE_BYTES && note[0] == NOTE_TAG;
    this.durableMillis =
        note != null && isRecorded ? ByteBuffer.wrap(note).getInt(1) : ASSUMED_MILLIS;
    if (group.term() > RaftConfig.INITIAL_TERM) {
      respect(durableMillis);
    }
  }

  /// The lease that a heartbeat reply confirms; 0 if the leader announced none.
  int millis() {
    return promisedMillis;
  }

  /// Whether the node must not see this message yet, because its lease is not recorded. One such
  /// heartbeat comes back as [GroupEvent.LeaseRecorded]; the others are lost.
  boolean defers(GroupMessage.OfRaft message) {
    if (!(message.message() instanceof Message.Heartbeat heartbeat)
        || message.leaseMillis() <= durableMillis
        || heartbeat.term() < group.term()) {
      return false;
    }
    if (!recording) {
      recording = true;
      writeNote(message.leaseMillis());
      group.afterWrites(() -> group.post(new GroupEvent.LeaseRecorded(message)));
    }
    return true;
  }

  void onRecorded(int leaseMillis) {
    recording = false;
    durableMillis = leaseMillis;
  }

  /// Call it after the node has processed the message. A heartbeat replaces the earlier promise,
  /// because its sender was elected only after the leases of earlier terms had ended.
  void onMessage(GroupMessage.OfRaft message) {
    if (!(message.message() instanceof Message.Heartbeat heartbeat)
        || heartbeat.term() != group.term()) {
      return;
    }
    promisedMillis = message.leaseMillis();
    respect(promisedMillis == 0 ? durableMillis : promisedMillis);
    int needed = Math.max(promisedMillis, ASSUMED_MILLIS);
    if (promisedMillis > 0 && needed < durableMillis && !recording) {
      durableMillis = needed;
      writeNote(needed);
    }
  }

  private void respect(int leaseMillis) {
    long ticks = Math.ceilDiv(withDrift(leaseMillis), tickNanos) + SPARE_TICKS;
    group.node().respectLease((int) Math.min(ticks, Integer.MAX_VALUE));
  }

  /// The nanoseconds that a voter waits for a lease: an eighth is added for clock drift.
  static long withDrift(int leaseMillis) {
    long nanos = TimeUnit.MILLISECONDS.toNanos(leaseMillis);
    return nanos + nanos / 8;
  }

  private void writeNote(int leaseMillis) {
    group.writeLogNote(ByteBuffer.allocate(NOTE_BYTES).put(NOTE_TAG).putInt(leaseMillis).array());
  }
}
