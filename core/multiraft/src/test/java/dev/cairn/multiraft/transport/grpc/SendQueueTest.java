package dev.cairn.multiraft.transport.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.multiraft.transport.GroupMessage;
import dev.cairn.multiraft.transport.MessageEpoch;
import dev.cairn.multiraft.transport.PeerRef;
import dev.cairn.raft.Message;
import dev.cairn.raft.log.Entry;
import dev.cairn.raft.log.EntryKind;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class SendQueueTest {
  private static final long MILLISECOND = 1_000_000;
  private static final PeerRef FROM = new PeerRef(1, 1, false);
  private static final PeerRef TO = new PeerRef(2, 2, false);
  private static final byte[] TEN_KB = new byte[10_000];
  private static final GroupMessage HEARTBEAT = message(9, new Message.Heartbeat(1, 2, 6, 0, 0, 1));

  private final SendQueue queue = new SendQueue();
  private long now;

  private static GroupMessage message(long group, Message message) {
    return new GroupMessage.OfRaft(group, FROM, TO, MessageEpoch.ZERO, message, null, null);
  }

  private static GroupMessage append(long group, long index, boolean committed) {
    var entries = List.of(new Entry(6, index, EntryKind.NORMAL, TEN_KB));
    return message(
        group, new Message.Append(1, 2, 6, index - 1, 6, entries, committed ? index : 0));
  }

  private void addAppends(long group, int count, boolean committed) {
    IntStream.rangeClosed(1, count).forEach(index -> queue.add(append(group, index, committed)));
  }

  private List<GroupMessage> sendFor(int millis, long bytesPerSecond) {
    var sent = new ArrayList<GroupMessage>();
    for (int i = 0; i < millis; i += 10) {
      now += 10 * MILLISECOND;
      sent.addAll(queue.poll(bytesPerSecond, now));
    }
    return sent;
  }

  @Test
  void moreUrgentMessagesOvertake() {
    var byUrgency =
        List.of(
            HEARTBEAT,
            append(1, 1, false),
            new GroupMessage.ResolvedTs(FROM, TO, List.of()),
            append(2, 1, true));
    byUrgency.reversed().forEach(queue::add);
    assertThat(queue.poll(0, 0)).isEqualTo(byUrgency);
    assertThat(queue.isEmpty()).isTrue();
  }

  @Test
  void appendsToOnePeerKeepTheirOrder() {
    var appends = List.of(append(1, 1, true), append(1, 2, true), append(1, 3, false));
    appends.forEach(queue::add);
    assertThat(queue.poll(0, 0)).isEqualTo(appends);
  }

  @Test
  void theLimitHoldsAfterAnIdleTimeAndCanBeLifted() {
    assertThat(sendFor(5_000, 1_000_000)).isEmpty();
    addAppends(1, 500, false);
    assertThat(sendFor(1_000, 1_000_000)).hasSizeBetween(98, 106);
    assertThat(sendFor(50, 0)).hasSizeGreaterThan(390);
  }

  @Test
  void heartbeatsPassWhenTheBandwidthIsUsedUp() {
    addAppends(1, 2, false);
    assertThat(sendFor(10, 1_000)).isEmpty();
    queue.add(HEARTBEAT);
    assertThat(sendFor(10, 1_000)).containsExactly(HEARTBEAT);
  }

  @Test
  void aCongestedLinkIsSharedByWeight() {
    var chunks = new AtomicInteger();
    IntStream.range(0, 500)
        .forEach(_ -> queue.addSnapshotChunk(TEN_KB.length, chunks::incrementAndGet));
    addAppends(1, 500, true);
    addAppends(2, 500, false);
    var sent = sendFor(1_900, 1_000_000);
    assertThat(sent).filteredOn(one -> one.group() == 2).hasSizeBetween(150, 165);
    assertThat(sent).filteredOn(one -> one.group() == 1).hasSizeBetween(18, 22);
    assertThat(chunks).hasValueBetween(9, 11);
  }

  @Test
  void aResendReplacesWhatIsQueuedAndAnAppendAfterAGapIsDropped() {
    addAppends(1, 5, true);
    var resend = append(1, 1, true);
    queue.add(resend);
    queue.add(append(1, 3, true));
    assertThat(queue.poll(0, 0)).containsExactly(resend);
  }

  @Test
  void aFullLaneDropsOnlyItsOwnMessages() {
    addAppends(1, 5_000, true);
    addAppends(2, 10, false);
    var sent = sendFor(1_000, 0);
    assertThat(sent).filteredOn(one -> one.group() == 1).hasSizeBetween(3_000, 3_400);
    assertThat(sent).filteredOn(one -> one.group() == 2).hasSize(10);
  }

  @Test
  void aLargeSnapshotChunkDoesNotHoldUpNewEntries() {
    var chunks = new AtomicInteger();
    queue.addSnapshotChunk(1_000_000, chunks::incrementAndGet);
    sendFor(100, 1_000_000);
    addAppends(1, 1, false);
    assertThat(sendFor(30, 1_000_000)).hasSize(1);
    assertThat(chunks).hasValue(0);
    sendFor(1_000, 1_000_000);
    assertThat(chunks).hasValue(1);
  }
}
