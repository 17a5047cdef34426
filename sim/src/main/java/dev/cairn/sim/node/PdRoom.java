package dev.cairn.sim.node;

import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.driver.OperatorRequestResult;
import dev.cairn.pd.driver.PlacementDriver;
import dev.cairn.pd.driver.RegionHeartbeatResult;
import dev.cairn.pd.member.Membership;
import dev.cairn.pd.meta.IdAllocator;
import dev.cairn.pd.operator.ScheduleCommand;
import dev.cairn.pd.operator.SplitPolicy;
import dev.cairn.pd.roster.MembershipException;
import dev.cairn.pd.roster.MembershipService;
import dev.cairn.pd.tso.TsoAllocator;
import java.util.List;
import java.util.function.Consumer;

/// The components that a PD leader's gRPC services would use, for one term.
///
/// @param life the leader's Raft term
/// @param orders sends commands to Region leaders
public record PdRoom(
    int life,
    Membership membership,
    MembershipService roster,
    PlacementDriver driver,
    TsoAllocator oracle,
    IdAllocator ids,
    Consumer<List<ScheduleCommand>> orders) {
  private static final String GROUP = "g";

  /// Handles a Region heartbeat and sends the resulting command, if any.
  void regionHeartbeat(RegionInfo info) {
    if (driver.isBootstrapped()
        && driver.regionHeartbeat(info) instanceof RegionHeartbeatResult.Accepted(var order)
        && order != null) {
      orders.accept(List.of(order));
    }
  }

  /// Removes the named member, which then rejoins by itself. Returns the outcome for the trace.
  public String replaceMember(String name) {
    try {
      roster.remove(roster.find(name).id());
      return name + " is removed";
    } catch (MembershipException e) {
      return String.valueOf(e.getMessage());
    }
  }

  /// Scatters a Region within one fixed group. Returns the outcome for the trace.
  public String scatter(long region) {
    return begun(region, driver.scatter(region, GROUP));
  }

  /// Splits a Region in half. Returns the outcome for the trace.
  public String split(long region) {
    return begun(region, driver.split(region, SplitPolicy.APPROXIMATE, List.of()));
  }

  private String begun(long region, OperatorRequestResult outcome) {
    return switch (outcome) {
      case OperatorRequestResult.Accepted(var order) -> {
        if (order != null) {
          orders.accept(List.of(order));
        }
        yield "Region " + region + ": " + (order == null ? "nothing to do at once" : order);
      }
      case OperatorRequestResult.Refused(var reason) -> reason;
      case OperatorRequestResult.UnknownRegion _ -> "Region " + region + " is not known";
    };
  }
}
