package dev.cairn.multiraft.group;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.env.SystemEnv;
import dev.cairn.engine.memory.MemoryEngine;
import dev.cairn.engine.memory.MemoryOptions;
import dev.cairn.engine.raftlog.HardStateRecord;
import dev.cairn.engine.raftlog.RaftLog;
import dev.cairn.multiraft.HandLoop;
import dev.cairn.multiraft.apply.ApplyWorker;
import dev.cairn.multiraft.measure.StepTimes;
import dev.cairn.multiraft.poll.Poller;
import dev.cairn.multiraft.transport.GroupMessage;
import dev.cairn.multiraft.transport.GroupMessage.Rest.Kind;
import dev.cairn.multiraft.transport.GroupStamp;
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
final class RestingPeerTest {
  private static final PeerRef FOLLOWER = new PeerRef(1, 1, false);
  private static final PeerRef REMOVED = new PeerRef(9, 9, false);

  private final List<GroupMessage> sent = new ArrayList<>();

  /// A fake that returns the mapped value for each method name, and null for other methods.
  private static <T> T fake(Class<T> type, Map<String, Object> answers) {
    var made =
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (_, method, _) -> answers.get(method.getName()));
    return type.cast(made);
  }

  private interface Logic extends GroupLogic<String, String> {}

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
    var worker = new ApplyWorker(new HandLoop(), engine, new StepTimes(env.clock()));
    var services =
        new GroupServices(
            env.clock(), log, transport(), worker, new Backlog(), _ -> {}, Runnable::run, 20);
    var start =
        new Group.Start(3, FOLLOWER, Configuration.ofVoters(1, 2, 4), RaftConfig.INITIAL_INDEX);
    var config = new RaftConfig(10, 2, 1 << 20, 256, 64L << 20, 8L << 20, true, true, false);
    var logic = fake(Logic.class, Map.of("admits", false, "stamp", GroupStamp.ZERO));
    var poller = new Poller<GroupMail<String, String>>(new HandLoop(), () -> {});
    return new GroupActor<>(start, config, (from, _) -> from, services, poller, (_, _) -> logic);
  }

  /// Only a leader may tell a peer that it was removed. Without the wake-up, the peer hibernates
  /// forever once its known leader has stepped down (`cairn sim --seed 72000048 --seconds 30
  /// --workload txn`).
  @Test
  void whoLeadsNoMoreWakesAStrangerSoThatItAsksOthers() {
    var check =
        new GroupMessage.Rest(
            3, REMOVED, FOLLOWER, GroupStamp.ZERO, Kind.CHECK, 6, RaftConfig.INITIAL_INDEX);
    follower().receive(new GroupMail.Event<>(new GroupEvent.Hibernate(check)));
    assertThat(sent)
        .singleElement()
        .isInstanceOfSatisfying(
            GroupMessage.Rest.class,
            answer -> {
              assertThat(answer.kind()).isEqualTo(Kind.WAKE);
              assertThat(answer.to()).isEqualTo(REMOVED);
            });
  }
}
