package dev.cairn.multiraft.group;

import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.testing.ManualLoop;
import dev.cairn.engine.memory.MemoryEngine;
import dev.cairn.engine.memory.MemoryOptions;
import dev.cairn.engine.raftlog.HardStateRecord;
import dev.cairn.engine.raftlog.RaftLog;
import dev.cairn.multiraft.apply.ApplyWorker;
import dev.cairn.multiraft.metrics.RaftstoreMetrics;
import dev.cairn.multiraft.persist.PersistRequest;
import dev.cairn.multiraft.poll.Poller;
import dev.cairn.multiraft.poll.SchedulingDelay;
import dev.cairn.multiraft.transport.GroupMessage;
import dev.cairn.multiraft.transport.OutgoingSnapshot;
import dev.cairn.multiraft.transport.PeerRef;
import dev.cairn.multiraft.transport.Transport;
import dev.cairn.raft.RaftConfig;
import dev.cairn.raft.membership.ConfState;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Creates a follower of group 3 in term 6, with the voters 1, 2 and 4 and a fake state machine.
final class FakeFollower {
  private FakeFollower() {}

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

  private static Transport transport(List<GroupMessage> sent) {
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

  /// @param results of the state machine's methods, by name
  /// @param sent receives the outgoing messages
  static GroupActor<String, String> create(
      PeerRef self, Map<String, Object> results, List<GroupMessage> sent) {
    return create(self, results, sent, null, _ -> {});
  }

  /// The same with ticks of 250 ms and an election timeout of ten.
  ///
  /// @param note the note of the group's log
  /// @param persist receives the log writes
  static GroupActor<String, String> create(
      PeerRef self,
      Map<String, Object> results,
      List<GroupMessage> sent,
      byte @Nullable [] note,
      Consumer<PersistRequest> persist) {
    var stored = new HashMap<String, Object>();
    stored.put("hardState", new HardStateRecord(6, 0, RaftConfig.INITIAL_INDEX));
    stored.put("truncatedIndex", RaftConfig.INITIAL_INDEX);
    stored.put("truncatedTerm", 5L);
    stored.put("lastIndex", RaftConfig.INITIAL_INDEX);
    stored.put("note", note);
    var log = fake(RaftLog.class, stored);
    var env = SystemEnv.create();
    var engine = new MemoryEngine(env.disk(), MemoryOptions.WITHOUT_WAL);
    var worker = new ApplyWorker(new ManualLoop(), engine, new RaftstoreMetrics(env.clock()));
    var services =
        new GroupServices(
            env.clock(),
            log,
            transport(sent),
            worker,
            new Backlog(),
            new ProposalPacer(new ManualLoop(), PacingPolicy.NEVER, () -> 0),
            persist,
            Runnable::run,
            Duration.ofMillis(250),
            20);
    var start = new Group.Start(3, self, ConfState.ofVoters(1, 2, 4), RaftConfig.INITIAL_INDEX);
    var config = new RaftConfig(10, 2, 1 << 20, 256, 64L << 20, 8L << 20, true, true, false);
    var logic = fake(Logic.class, results);
    var poller =
        new Poller<GroupInput<String, String>>(
            new ManualLoop(),
            new SchedulingDelay(env.clock()),
            new RaftstoreMetrics(env.clock()),
            () -> {});
    return new GroupActor<>(start, config, (from, _) -> from, services, poller, (_, _) -> logic);
  }
}
