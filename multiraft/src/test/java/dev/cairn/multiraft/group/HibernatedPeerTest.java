package dev.cairn.multiraft.group;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.env.SystemEnv;
import dev.cairn.engine.memory.MemoryEngine;
import dev.cairn.engine.memory.MemoryOptions;
import dev.cairn.engine.raftlog.HardStateRecord;
import dev.cairn.engine.raftlog.RaftLog;
import dev.cairn.multiraft.ManualStepLoop;
import dev.cairn.multiraft.apply.ApplyWorker;
import dev.cairn.multiraft.metrics.RaftstoreMetrics;
import dev.cairn.multiraft.poll.Poller;
import dev.cairn.multiraft.transport.GroupMessage;
import dev.cairn.multiraft.transport.GroupMessage.Hibernate.Kind;
import dev.cairn.multiraft.transport.MessageEpoch;
import dev.cairn.multiraft.transport.OutgoingSnapshot;
import dev.cairn.multiraft.transport.PeerRef;
import dev.cairn.multiraft.transport.Transport;
import dev.cairn.raft.RaftConfig;
import dev.cairn.raft.membership.Configuration;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/// Tests the response to a hibernated peer's stale-peer check.
final class HibernatedPeerTest {
  private static final PeerRef FOLLOWER = new PeerRef(1, 1, false);
  private static final PeerRef REMOVED = new PeerRef(9, 9, false);

  private final List<GroupMessage> sent = new ArrayList<>();

  /// A fake that returns the mapped value for each method name, and null for other methods.
  private static <T> T fake(Class<T> type, Map<String, Object> results) {
    var proxy =
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (_, method, _) -> results.get(method.getName()));
    return type.cast(proxy);
  }

  private interface Logic extends RaftStateMachine<String, String> {}

  private Transport transport() {
    return new Transport() {
      @Override
      public void send(GroupMessage message) {
        sent.add(message);
      }

      @Override
      public void flush() {}

      @Override
      public void sendSnapshot(
          GroupMessage.OfRaft message, OutgoingSnapshot snapshot, Consumer<SnapshotResult> done) {}
    };
  }

  private GroupActor<String, String> follower() {
    var log =
        fake(
            RaftLog.class,
            Map.of(
                "hardState",
                new HardStateRecord(6, 0, RaftConfig.INITIAL_INDEX),
                "truncatedIndex",
                RaftConfig.INITIAL_INDEX,
                "truncatedTerm",
                5L,
                "lastIndex",
                RaftConfig.INITIAL_INDEX));
    var env = SystemEnv.create();
    var engine = new MemoryEngine(env.disk(), MemoryOptions.UNWALLED);
    var worker = new ApplyWorker(new ManualStepLoop(), engine, new RaftstoreMetrics(env.clock()));
    var services =
        new GroupServices(
            env.clock(), log, transport(), worker, new Backlog(), _ -> {}, Runnable::run, 20);
    var start =
        new Group.Start(3, FOLLOWER, Configuration.ofVoters(1, 2, 4), RaftConfig.INITIAL_INDEX);
    var config = new RaftConfig(10, 2, 1 << 20, 256, 64L << 20, 8L << 20, true, true, false);
    var logic = fake(Logic.class, Map.of("admits", false, "stamp", MessageEpoch.ZERO));
    var poller = new Poller<GroupInput<String, String>>(new ManualStepLoop(), () -> {});
    return new GroupActor<>(start, config, (from, _) -> from, services, poller, (_, _) -> logic);
  }

  /// Only a leader may tell a peer that it was removed. Without the wake-up, the peer hibernates
  /// forever once its known leader has stepped down (`cairn sim --seed 72000048 --seconds 30
  /// --workload txn`).
  @Test
  void aFormerLeaderWakesARemovedPeerSoThatItContactsOthers() {
    var check =
        new GroupMessage.Hibernate(
            3,
            REMOVED,
            FOLLOWER,
            MessageEpoch.ZERO,
            Kind.CHECK_STALE_PEER,
            6,
            RaftConfig.INITIAL_INDEX);
    follower().receive(new GroupInput.Event<>(new GroupEvent.Hibernate(check)));
    assertThat(sent)
        .singleElement()
        .isInstanceOfSatisfying(
            GroupMessage.Hibernate.class,
            response -> {
              assertThat(response.kind()).isEqualTo(Kind.WAKE_UP);
              assertThat(response.to()).isEqualTo(REMOVED);
            });
  }
}
