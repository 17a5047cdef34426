package dev.cairn.sim.node;

import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.metadata.kv.IdAllocator;
import dev.cairn.pd.metadata.member.Membership;
import dev.cairn.pd.metadata.membership.MembershipException;
import dev.cairn.pd.metadata.membership.MembershipService;
import dev.cairn.pd.schedule.driver.OperatorRequestResult;
import dev.cairn.pd.schedule.driver.PlacementDriver;
import dev.cairn.pd.schedule.driver.RegionHeartbeatResult;
import dev.cairn.pd.schedule.operator.ScheduleCommand;
import dev.cairn.pd.schedule.operator.SplitPolicy;
import dev.cairn.pd.service.tso.TsoAllocator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// The components that a PD leader's gRPC services would use, for one term.
///
/// @param term the leader's Raft term
/// @param commandSender sends commands to Region leaders
/// @param backup present in a run with backups
/// @param history present in a run with breaks in history
public record SimPdServices(
    int term,
    Membership membership,
    MembershipService membershipService,
    PlacementDriver driver,
    TsoAllocator oracle,
    IdAllocator ids,
    Consumer<List<ScheduleCommand>> commandSender,
    Optional<SimLogTasks> backup,
    Optional<PdBreaks> history) {
  private static final String SCATTER_GROUP = "g";

  /// Needs a run with backups.
  public SimLogTasks logTasks() {
    return backup.orElseThrow();
  }

  /// Needs a run with breaks in history.
  public PdBreaks breaks() {
    return history.orElseThrow();
  }

  /// Handles a Region heartbeat and sends the resulting command, if any.
  void regionHeartbeat(RegionInfo info) {
    if (driver.isBootstrapped()
        && driver.regionHeartbeat(info) instanceof RegionHeartbeatResult.Accepted(var order)
        && order != null) {
      commandSender.accept(List.of(order));
    }
  }

  /// Removes the named member, which then rejoins by itself. Returns the outcome for the trace.
  public String replaceMember(String name) {
    try {
      membershipService.remove(membershipService.find(name).id());
      return name + " is removed";
    } catch (MembershipException e) {
      return String.valueOf(e.getMessage());
    }
  }

  /// Scatters a Region within one fixed group. Returns the outcome for the trace.
  public String scatter(long region) {
    return dispatch(region, driver.scatter(region, SCATTER_GROUP));
  }

  /// Splits a Region in half. Returns the outcome for the trace.
  public String split(long region) {
    return dispatch(region, driver.split(region, SplitPolicy.APPROXIMATE, List.of()));
  }

  private String dispatch(long region, OperatorRequestResult outcome) {
    return switch (outcome) {
      case OperatorRequestResult.Accepted(var order) -> {
        if (order != null) {
          commandSender.accept(List.of(order));
        }
        yield "Region " + region + ": " + (order == null ? "nothing to do at once" : order);
      }
      case OperatorRequestResult.Refused(var reason) -> reason;
      case OperatorRequestResult.UnknownRegion _ -> "Region " + region + " is not known";
    };
  }
}
