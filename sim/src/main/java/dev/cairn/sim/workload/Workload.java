package dev.cairn.sim.workload;

import dev.cairn.sim.node.SimulatedCluster;
import dev.cairn.sim.runtime.Chance;
import dev.cairn.sim.runtime.Machine;

/// Generates one client's operations. [#run] is called on a dedicated fiber.
public interface Workload {
  /// Issues operations one at a time until [Until#isOver].
  void run();

  /// The context that a workload runs in.
  ///
  /// @param number the client's number, from 0
  /// @param thinkNanos the mean pause between two operations
  record Client(
      int number,
      SimulatedCluster cluster,
      Machine machine,
      ClientSession session,
      Recorder recorder,
      Chance chance,
      long thinkNanos,
      Until until) {
    /// Pauses between two operations.
    void think() {
      var fiber = cluster.world().fiber();
      fiber.pause(chance.between(1, 2 * thinkNanos));
      for (long silence = until.silenceNanos(); silence > 0; silence = until.silenceNanos()) {
        fiber.pause(silence);
      }
    }
  }

  /// Tells clients when to pause and when to stop.
  interface Until {
    boolean isOver();

    /// The remaining time for which clients must pause; 0 or less if they need not.
    long silenceNanos();
  }
}
