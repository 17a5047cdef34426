package dev.cairn.sim.node;

import dev.cairn.multiraft.transport.GroupMessage;
import dev.cairn.multiraft.transport.Transport;
import dev.cairn.sim.runtime.SimMachine;
import java.util.List;
import java.util.function.Consumer;

/// A node that receives Raft messages: a store or a PD member.
interface RaftEndpoint {
  SimMachine machine();

  boolean isRunning();

  /// The timers of the current or last process.
  RaftTimers timers();

  /// Delivers a message; returns false if the node is not serving.
  boolean deliver(GroupMessage message);

  /// Reports that a message from this node could not be delivered.
  void unreachable(long group, long peer);

  /// Delivers a snapshot. `done` gets the result unless the process dies first.
  void receiveSnapshot(
      GroupMessage.OfRaft message,
      byte[] header,
      List<byte[]> files,
      Consumer<Transport.SnapshotResult> done);

  /// Called after this node sent a message as the leader of `group`.
  void onLeaderMessage(long group);
}
