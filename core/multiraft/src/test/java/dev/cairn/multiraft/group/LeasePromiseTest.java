package dev.cairn.multiraft.group;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.engine.raftlog.RaftLog;
import dev.cairn.multiraft.persist.PersistRequest;
import dev.cairn.multiraft.transport.GroupMessage;
import dev.cairn.multiraft.transport.MessageEpoch;
import dev.cairn.multiraft.transport.PeerRef;
import dev.cairn.raft.Message;
import dev.cairn.raft.role.RoleKind;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Tests a follower with an election timeout of ten ticks of 250 ms whose leader has a longer
/// lease.
final class LeasePromiseTest {
  private static final PeerRef SELF = new PeerRef(1, 1, false);
  private static final PeerRef LEADER = new PeerRef(2, 2, false);
  private static final long TERM = 6;
  private static final int LONG_LEASE = 9_000;

  /// Nine seconds and an eighth.
  private static final int LONG_LEASE_TICKS = 41;

  private final List<GroupMessage> sent = new ArrayList<>();
  private final List<PersistRequest> writes = new ArrayList<>();
  private byte @Nullable [] note;
  private GroupActor<String, String> actor = start();

  private GroupActor<String, String> start() {
    Map<String, Object> results =
        Map.of("admits", true, "peer", LEADER, "stamp", MessageEpoch.ZERO);
    return FakeFollower.create(SELF, results, sent, note, writes::add);
  }

  private GroupMessage.OfRaft heartbeat(long term, int lease) {
    var heartbeat = new Message.Heartbeat(LEADER.id(), SELF.id(), term, 0, 0, 1);
    var message =
        new GroupMessage.OfRaft(3, LEADER, SELF, MessageEpoch.ZERO, heartbeat, null, null)
            .withLease(lease);
    receive(new GroupEvent.FromPeer(message));
    return message;
  }

  private void receive(GroupEvent event) {
    actor.receive(new GroupInput.Event<>(event));
    actor.endTurn();
  }

  /// Makes the submitted notes durable.
  private void sync() {
    var batch =
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {RaftLog.Batch.class},
            (_, method, arguments) -> {
              if (method.getName().equals("note")) {
                note = (byte[]) arguments[1];
              }
              return null;
            });
    writes.forEach(write -> write.changes().accept((RaftLog.Batch) batch));
    writes.clear();
  }

  private void promiseLongLease() {
    var heartbeat = heartbeat(TERM, LONG_LEASE);
    sync();
    receive(new GroupEvent.LeaseRecorded(heartbeat));
  }

  /// A campaign includes the peer's own vote.
  private int ticksUntilCampaign() {
    int ticks = 0;
    while (actor.group().status().role() == RoleKind.FOLLOWER && ticks < 100) {
      actor.tick();
      ticks++;
    }
    return ticks;
  }

  private List<Integer> promises() {
    return sent.stream().map(message -> ((GroupMessage.OfRaft) message).leaseMillis()).toList();
  }

  @Test
  void theDefaultLeaseIsPromisedWithoutAWrite() {
    heartbeat(TERM, 1_000);
    assertThat(promises()).containsExactly(1_000);
    assertThat(writes).isEmpty();
    assertThat(ticksUntilCampaign()).isEqualTo(10);
  }

  @Test
  void aLongLeaseIsPromisedOnlyOnceItIsDurable() {
    var first = heartbeat(TERM, LONG_LEASE);
    heartbeat(TERM, LONG_LEASE);
    assertThat(sent).isEmpty();
    sync();
    receive(new GroupEvent.LeaseRecorded(first));
    assertThat(promises()).containsExactly(LONG_LEASE);
    assertThat(ticksUntilCampaign()).isBetween(LONG_LEASE_TICKS + 1, LONG_LEASE_TICKS + 5);
  }

  @Test
  void aStoreTimeoutDoesNotEndALongLease() {
    promiseLongLease();
    receive(new GroupEvent.StoreUnresponsive(LEADER.store(), () -> true));
    assertThat(ticksUntilCampaign()).isGreaterThan(LONG_LEASE_TICKS);
  }

  @Test
  void thePromiseSurvivesARestart() {
    promiseLongLease();
    actor = start();
    assertThat(ticksUntilCampaign()).isGreaterThan(LONG_LEASE_TICKS);
  }

  @Test
  void aLaterLeaderWithAShortLeaseEndsTheLongWait() {
    promiseLongLease();
    heartbeat(TERM + 1, 1_000);
    sync();
    assertThat(ticksUntilCampaign()).isEqualTo(10);
    actor = start();
    assertThat(ticksUntilCampaign()).isEqualTo(10);
  }

  @Test
  void anEarlierLeaderCannotShortenThePromise() {
    promiseLongLease();
    heartbeat(TERM - 1, 1_000);
    assertThat(ticksUntilCampaign()).isGreaterThan(LONG_LEASE_TICKS);
  }
}
