package dev.cairn.sim.workload;

import dev.cairn.sim.node.SimulatedCluster;
import dev.cairn.sim.runtime.SeededRandom;
import dev.cairn.sim.runtime.SimMachine;
import java.util.function.Supplier;

/// Generates one client's operations. [#run] is called on a dedicated fiber.
public interface Workload {
  /// Issues operations one at a time until [Control#isStopped].
  void run();

  /// The context that a workload runs in.
  ///
  /// @param number the client's number, from 0
  /// @param thinkNanos the mean pause between two operations
  record Client(
      int number,
      SimulatedCluster cluster,
      SimMachine machine,
      SimRawClient session,
      RegisterRecorder recorder,
      SeededRandom random,
      long thinkNanos,
      Control control) {
    /// Attempts `transaction` again and again, with pauses, until the clients stop.
    void repeat(Supplier<?> transaction) {
      while (!control.isStopped()) {
        var _ = SimTxnClient.attempt(transaction);
        think();
      }
    }

    /// Pauses between two operations.
    void think() {
      var fiber = cluster.world().fiber();
      fiber.sleep(random.between(1, 2 * thinkNanos));
      for (long remaining = control.pauseNanos(); remaining > 0; remaining = control.pauseNanos()) {
        fiber.sleep(remaining);
      }
    }
  }

  /// Tells clients when to pause and when to stop.
  interface Control {
    boolean isStopped();

    /// The remaining time for which clients must pause; 0 or less if they need not.
    long pauseNanos();
  }
}
