package dev.cairn.sim.node;

import dev.cairn.multiraft.transport.GroupMessage;
import dev.cairn.multiraft.transport.Transport;
import dev.cairn.sim.runtime.Machine;
import java.util.List;
import java.util.function.Consumer;

/// A process that takes part in Raft groups, as others reach it.
interface Addressee {
  /// Where it runs.
  Machine machine();

  /// Whether it runs.
  boolean runs();

  /// A message has come; false if nobody is there to take it.
  boolean deliver(GroupMessage message);

  /// A message of this process's could not be delivered.
  void unreachable(long group, long peer);

  /// A snapshot has come; `done` hears whether it was taken, if the process lives to say so.
  void receiveSnapshot(
      GroupMessage.OfRaft message,
      byte[] header,
      List<byte[]> files,
      Consumer<Transport.SnapshotResult> done);

  /// It has just spoken as the leader of that group.
  void led(long group);
}
