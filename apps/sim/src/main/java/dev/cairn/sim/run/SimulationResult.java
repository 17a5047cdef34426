package dev.cairn.sim.run;

import dev.cairn.sim.fault.FaultPlan;
import dev.cairn.sim.history.RegisterOperation;
import dev.cairn.sim.node.ClusterTopology;
import dev.cairn.sim.node.Violation;
import dev.cairn.sim.trace.TraceEvent;
import java.util.List;
import java.util.Optional;

/// The result of one run.
///
/// @param hash the hash of all trace events
/// @param lastEvents the most recent trace events
/// @param majorEvents all events except messages and operations
/// @param history the register history
public record SimulationResult(
    SimulationSettings settings,
    ClusterTopology topology,
    FaultPlan plan,
    Optional<Violation> violation,
    String hash,
    Stats stats,
    List<TraceEvent> lastEvents,
    List<TraceEvent> majorEvents,
    List<RegisterOperation> history) {
  /// The statistics of a run.
  ///
  /// @param virtualNanos the elapsed virtual time
  /// @param events the number of scheduler events
  /// @param traced the number of trace events
  /// @param operations the number of register operations
  /// @param unknown how many of those have an unknown outcome
  /// @param transactions the number of transactions recorded for the checkers
  /// @param restores the number of restores that were compared with the history
  public record Stats(
      long virtualNanos,
      long events,
      long traced,
      int operations,
      int unknown,
      int transactions,
      int restores,
      int elections,
      int faults) {}
}
