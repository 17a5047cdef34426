package dev.cairn.pd.schedule.operator;

import dev.cairn.base.env.Clock;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.cluster.RegionsInfo;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongFunction;
import java.util.function.LongPredicate;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tracks running operators, at most one per Region, and the results of recent ones. Not
/// thread-safe.
///
/// Each Region heartbeat advances the Region's operator and yields the next command.
/// [#pushOperators] resends a command while no heartbeat arrives, because it can be lost with its
/// connection. A leader rejects a duplicate.
///
/// ```
/// add -> RUNNING -> SUCCESS   all steps are done
///                -> TIMEOUT   the sum of the step timeouts has passed
///                -> CANCEL    the Region is gone or was changed otherwise, or a step is impossible
///                -> REPLACE   by a higher-priority operator
/// ```
public final class OperatorController {
  private static final Logger log = LoggerFactory.getLogger(OperatorController.class);

  private static final long RESEND_NANOS = Duration.ofSeconds(2).toNanos();
  private static final int ENDED_MAX = 1024;
  private static final int USER_REQUESTED_MAX = 2048;

  private final Clock clock;
  private final StepGuard guard;
  private final StoreLimitGate storeLimits;
  private final LongFunction<@Nullable RegionInfo> regions;
  private final ToIntFunction<Operator.Kind> limits;
  private final TreeMap<Long, RunningOperator> running = new TreeMap<>();
  private final Map<Operator.Kind, Integer> counts = new EnumMap<>(Operator.Kind.class);
  private final OpInfluence opInfluence = new OpInfluence();
  private final OperatorCounts eventCounts = new OperatorCounts();
  private final Map<Long, OperatorRecord> ended =
      new LinkedHashMap<>() {
        @Override
        protected boolean removeEldestEntry(Map.Entry<Long, OperatorRecord> eldest) {
          return size() > ENDED_MAX;
        }
      };

  /// Creates a controller with no operators.
  ///
  /// @param storeLimits enforces the store limits
  /// @param regions looks up a Region by id; returns null if it is unknown
  /// @param limits the maximum number of concurrent operators per kind. User-requested operators
  ///   instead share a fixed limit, as many as can be resent in time, so they neither block others
  ///   nor are blocked.
  public OperatorController(
      Clock clock,
      StepGuard guard,
      StoreLimitGate storeLimits,
      LongFunction<@Nullable RegionInfo> regions,
      ToIntFunction<Operator.Kind> limits) {
    this.clock = clock;
    this.guard = guard;
    this.storeLimits = storeLimits;
    this.regions = regions;
    this.limits = limits;
  }

  /// Whether another operator of that kind may start.
  public boolean hasCapacity(Operator.Kind kind) {
    return kind.isUserRequested()
        ? counts.entrySet().stream()
                .filter(entry -> entry.getKey().isUserRequested())
                .mapToInt(Map.Entry::getValue)
                .sum()
            < USER_REQUESTED_MAX
        : counts.getOrDefault(kind, 0) < limits.applyAsInt(kind);
  }

  /// Whether the Region has a running operator.
  public boolean hasOperator(long regionId) {
    return running.containsKey(regionId);
  }

  /// Starts `operator` and returns true, unless its schedule limit or a store limit is reached or
  /// the Region has an operator that it cannot replace.
  public boolean start(Operator operator) {
    var existing = running.get(operator.regionId());
    if (!hasCapacity(operator.kind())
        || (existing != null && !operator.replaces(existing.operator))
        || !storeLimits.tryAcquire(operator)) {
      return false;
    }
    if (existing != null) {
      end(existing, OperatorStatus.State.REPLACE, "replaced by " + operator.description());
    }
    counts.merge(operator.kind(), 1, Integer::sum);
    eventCounts.recordStart(operator);
    var active = new RunningOperator(operator, clock.monotonicNanos());
    running.put(operator.regionId(), active);
    var region = regions.apply(operator.regionId());
    if (region != null) {
      updateInfluence(active, OpInfluence.ofSteps(region, operator.steps()));
    }
    log.atInfo()
        .addKeyValue("region", operator.regionId())
        .addKeyValue("operator", operator.description())
        .addKeyValue("steps", operator.steps())
        .log("operator started");
    return true;
  }

  private void updateInfluence(RunningOperator active, Map<Long, RegionsInfo.StoreTotals> changes) {
    if (!changes.equals(active.influence)) {
      opInfluence.replace(active.influence, changes);
      active.influence = changes;
    }
  }

  /// The influence of all running operators on the store.
  public RegionsInfo.StoreTotals influence(long store) {
    return opInfluence.forStore(store);
  }

  /// The influence on the store of the running operators whose Region matches the filter.
  public RegionsInfo.StoreTotals influence(long store, LongPredicate regionFilter) {
    return running.values().stream()
        .filter(active -> regionFilter.test(active.operator.regionId()))
        .map(active -> active.influence.getOrDefault(store, RegionsInfo.StoreTotals.NONE))
        .reduce(RegionsInfo.StoreTotals.NONE, RegionsInfo.StoreTotals::plus);
  }

  /// All running operators, ordered by Region id.
  public List<OperatorStatus> all() {
    return running.values().stream()
        .map(active -> new OperatorStatus(active.operator, OperatorStatus.State.RUNNING, ""))
        .toList();
  }

  /// The progress of the Region's running operator, if it has one.
  public Optional<OperatorProgress> progress(long regionId) {
    return Optional.ofNullable(running.get(regionId))
        .map(active ->
            new OperatorProgress(
                active.operator,
                active.stepsDone,
                Duration.ofNanos(clock.monotonicNanos() - active.startedNanos)));
  }

  /// The operator event counters.
  public Map<OperatorCounts.Event, Long> counts() {
    return eventCounts.all();
  }

  /// The status of the Region's running or most recent operator, or null if it had none recently.
  public @Nullable OperatorStatus status(long regionId) {
    var now = running.get(regionId);
    if (now != null) {
      return new OperatorStatus(now.operator, OperatorStatus.State.RUNNING, "");
    }
    var last = ended.get(regionId);
    return last == null ? null : last.status();
  }

  /// The last ended operator of each Region that had one recently, oldest first.
  public List<OperatorRecord> history() {
    return List.copyOf(ended.values());
  }

  /// Advances the Region's operator on a heartbeat. Returns the command to send, or null.
  public @Nullable ScheduleCommand dispatch(RegionInfo region) {
    var active = running.get(region.id());
    if (active == null) {
      return null;
    }
    var operator = active.operator;
    if (operator.isStale(region)) {
      end(active, OperatorStatus.State.CANCEL, "epoch not match");
      return null;
    }
    while (active.stepsDone < operator.steps().size()
        && operator.steps().get(active.stepsDone).isDone(region)) {
      active.stepsDone++;
      active.sentNanos = RunningOperator.NEVER;
    }
    if (active.stepsDone == operator.steps().size()) {
      end(active, OperatorStatus.State.SUCCESS, "");
      return null;
    }
    updateInfluence(
        active,
        OpInfluence.ofSteps(
            region, operator.steps().subList(active.stepsDone, operator.steps().size())));
    if (hasTimedOut(active)) {
      return null;
    }
    var step = operator.steps().get(active.stepsDone);
    var cancelReason = step.cancelReason(region);
    if (cancelReason != null) {
      end(active, OperatorStatus.State.CANCEL, cancelReason);
      return null;
    }
    return nextCommand(active, step, region);
  }

  /// Returns the commands that are due to be resent, and ends timed-out operators.
  public List<ScheduleCommand> pushOperators() {
    var commands = new ArrayList<ScheduleCommand>();
    for (RunningOperator active : List.copyOf(running.values())) {
      var region = regions.apply(active.operator.regionId());
      if (region == null) {
        end(active, OperatorStatus.State.CANCEL, "region not found");
      } else if (!hasTimedOut(active) && isResendDue(active)) {
        var scheduleCommand = dispatch(region);
        if (scheduleCommand != null) {
          commands.add(scheduleCommand);
        }
      }
    }
    return commands;
  }

  /// Whether the Region's operator is a balancing one, which a checker's operator would replace.
  public boolean isBalancing(long regionId) {
    var active = running.get(regionId);
    return active != null && active.operator.kind().isBalancing();
  }

  /// Whether slow store eviction would replace the Region's operator.
  public boolean isPreemptible(long regionId) {
    var active = running.get(regionId);
    return active != null && active.operator.isPreemptible();
  }

  /// Whether the Region is the target of a running merge.
  public boolean isMergeTarget(long regionId) {
    var active = running.get(regionId);
    return active != null && active.operator.steps().getLast() instanceof OperatorStep.AwaitMerge;
  }

  /// The number of operators that are currently at their merge step.
  public long mergingCount() {
    return running.values().stream()
        .filter(
            active -> active.operator.steps().get(active.stepsDone) instanceof OperatorStep.Merge)
        .count();
  }

  /// Ends the operator of a Region whose range another Region now covers. For a merge source this
  /// is success.
  public void onRegionRemoved(long regionId) {
    var active = running.get(regionId);
    if (active != null && active.operator.steps().getLast() instanceof OperatorStep.Merge) {
      active.stepsDone = active.operator.steps().size();
      end(active, OperatorStatus.State.SUCCESS, "");
    } else {
      cancel(regionId, "region not found");
    }
  }

  /// Cancels the Region's operator, if any.
  public void cancel(long regionId, String reason) {
    var active = running.get(regionId);
    if (active != null) {
      end(active, OperatorStatus.State.CANCEL, reason);
    }
  }

  private boolean isResendDue(RunningOperator active) {
    return active.sentNanos == RunningOperator.NEVER
        || clock.monotonicNanos() - active.sentNanos >= RESEND_NANOS;
  }

  private @Nullable ScheduleCommand nextCommand(
      RunningOperator active, OperatorStep step, RegionInfo region) {
    var leader = region.leader();
    if (leader == null || !region.isReported()) {
      return null;
    }
    active.sentNanos = clock.monotonicNanos();
    return switch (guard.check(region, step)) {
      case StepGuard.Verdict.Proceed _ -> toCommand(step, region, leader);
      case StepGuard.Verdict.RunFirst first -> toCommand(first.step(), region, leader);
      case StepGuard.Verdict.Wait _ -> null;
      case StepGuard.Verdict.Cancel(var reason) -> {
        end(active, OperatorStatus.State.CANCEL, reason);
        yield null;
      }
    };
  }

  private static @Nullable ScheduleCommand toCommand(
      OperatorStep step, RegionInfo region, Peer leader) {
    ScheduleCommand.@Nullable Action command =
        switch (step) {
          case OperatorStep.AddLearner add ->
              // Once the learner exists, only wait for its snapshot.
              region.region().peer(add.peerId()) != null
                  ? null
                  : new ScheduleCommand.Action.AddLearner(
                      new Peer(add.peerId(), add.store(), Peer.Role.LEARNER));
          case OperatorStep.PromoteLearner promote ->
              new ScheduleCommand.Action.AddVoter(
                  new Peer(promote.peerId(), promote.store(), Peer.Role.VOTER));
          case OperatorStep.ChangePeerV2(var voter, var learner) ->
              // The leader leaves the joint state automatically.
              region.inJointState()
                  ? null
                  : new ScheduleCommand.Action.ChangePeerV2(voter, learner);
          case OperatorStep.RemovePeer remove -> {
            var peer = region.region().peer(remove.peerId());
            yield peer == null ? null : new ScheduleCommand.Action.RemovePeer(peer);
          }
          case OperatorStep.Merge merge -> new ScheduleCommand.Action.Merge(merge.target());
          case OperatorStep.AwaitMerge _ -> null;
          case OperatorStep.TransferLeader transfer -> {
            var peer = region.region().peerOn(transfer.store());
            yield peer == null ? null : new ScheduleCommand.Action.TransferLeader(peer);
          }
          case OperatorStep.Split split ->
              new ScheduleCommand.Action.Split(split.policy(), split.keys());
        };
    return command == null
        ? null
        : new ScheduleCommand(region.id(), region.region().epoch(), leader, command);
  }

  private boolean hasTimedOut(RunningOperator active) {
    long nanos = clock.monotonicNanos() - active.startedNanos;
    if (nanos < active.operator.timeout().toNanos()) {
      return false;
    }
    end(active, OperatorStatus.State.TIMEOUT, "");
    return true;
  }

  private void end(RunningOperator active, OperatorStatus.State state, String reason) {
    long id = active.operator.regionId();
    running.remove(id);
    storeLimits.release(active.operator);
    counts.merge(active.operator.kind(), -1, Integer::sum);
    eventCounts.recordEnd(active.operator, state);
    updateInfluence(active, Map.of());
    if (state != OperatorStatus.State.SUCCESS) {
      cancelRelatedMerge(active.operator);
    }
    ended.remove(id);
    var status = new OperatorStatus(active.operator, state, reason);
    var elapsed = Duration.ofNanos(clock.monotonicNanos() - active.startedNanos);
    ended.put(id, new OperatorRecord(status, clock.wallMillis(), elapsed));
    var level =
        switch (state) {
          case RUNNING, SUCCESS, CANCEL, REPLACE -> log.atInfo();
          case TIMEOUT -> log.atWarn();
        };
    level
        .addKeyValue("region", id)
        .addKeyValue("operator", active.operator.description())
        .addKeyValue("state", state)
        .addKeyValue("steps_done", active.stepsDone + "/" + active.operator.steps().size())
        .addKeyValue("ms", elapsed.toMillis())
        .addKeyValue("reason", reason)
        .log("operator ended");
  }

  /// Cancels the other operator of a merge, which is useless alone.
  private void cancelRelatedMerge(Operator operator) {
    switch (operator.steps().getLast()) {
      case OperatorStep.Merge(_, var target) -> cancelMerge(target.id());
      case OperatorStep.AwaitMerge(var source) -> cancelMerge(source.id());
      case OperatorStep.AddLearner _,
          OperatorStep.ChangePeerV2 _,
          OperatorStep.PromoteLearner _,
          OperatorStep.RemovePeer _,
          OperatorStep.TransferLeader _,
          OperatorStep.Split _ -> {}
    }
  }

  private void cancelMerge(long regionId) {
    var active = running.get(regionId);
    if (active != null && active.operator.description().equals(OperatorStep.Merge.DESCRIPTION)) {
      end(active, OperatorStatus.State.CANCEL, "related merge region");
    }
  }

  private static final class RunningOperator {
    private static final long NEVER = Long.MIN_VALUE;

    private final Operator operator;
    private final long startedNanos;
    private int stepsDone;
    private long sentNanos = NEVER;
    private Map<Long, RegionsInfo.StoreTotals> influence = Map.of();

    RunningOperator(Operator operator, long startedNanos) {
      this.operator = operator;
      this.startedNanos = startedNanos;
    }
  }
}
