package dev.cairn.pd.operator;

import dev.cairn.base.env.Clock;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.cluster.Regions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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
/// Each Region heartbeat advances the Region's operator and yields the next command. [#push]
/// resends a command while no heartbeat arrives, because it can be lost with its connection. A
/// leader rejects a duplicate.
///
/// ```
/// add -> RUNNING -> SUCCESS   all steps are done
///                -> TIMEOUT   the sum of the step timeouts has passed
///                -> CANCEL    the Region is gone or was changed otherwise, or a step is impossible
///                -> REPLACE   by a higher-priority operator
/// ```
public final class OperatorTable {
  private static final Logger log = LoggerFactory.getLogger(OperatorTable.class);

  private static final long REPEAT_NANOS = Duration.ofSeconds(2).toNanos();
  private static final int ENDED_MAX = 1024;
  private static final int WISHED_MAX = 2048;

  private final Clock clock;
  private final StepGuard guard;
  private final StoreQuota quota;
  private final LongFunction<@Nullable RegionInfo> regions;
  private final ToIntFunction<Operator.Kind> limits;
  private final TreeMap<Long, Running> running = new TreeMap<>();
  private final Map<Operator.Kind, Integer> counts = new EnumMap<>(Operator.Kind.class);
  private final Pledges pledges = new Pledges();
  private final OperatorCounts happened = new OperatorCounts();
  private final Map<Long, OperatorStatus> ended =
      new LinkedHashMap<>() {
        @Override
        protected boolean removeEldestEntry(Map.Entry<Long, OperatorStatus> eldest) {
          return size() > ENDED_MAX;
        }
      };

  /// Creates a controller with no operators.
  ///
  /// @param quota enforces the store limits
  /// @param regions looks up a Region by id; returns null if it is unknown
  /// @param limits the maximum number of concurrent operators per kind. User-requested operators
  ///   instead share a fixed limit, as many as can be resent in time, so they neither block others
  ///   nor are blocked.
  public OperatorTable(
      Clock clock,
      StepGuard guard,
      StoreQuota quota,
      LongFunction<@Nullable RegionInfo> regions,
      ToIntFunction<Operator.Kind> limits) {
    this.clock = clock;
    this.guard = guard;
    this.quota = quota;
    this.regions = regions;
    this.limits = limits;
  }

  /// Whether another operator of that kind may start.
  public boolean hasRoom(Operator.Kind kind) {
    return kind.isWished()
        ? counts.entrySet().stream()
                .filter(entry -> entry.getKey().isWished())
                .mapToInt(Map.Entry::getValue)
                .sum()
            < WISHED_MAX
        : counts.getOrDefault(kind, 0) < limits.applyAsInt(kind);
  }

  /// Whether the Region has a running operator.
  public boolean isBusy(long regionId) {
    return running.containsKey(regionId);
  }

  /// Starts `operator` and returns true, unless its schedule limit or a store limit is reached or
  /// the Region has an operator that it cannot replace.
  public boolean start(Operator operator) {
    var present = running.get(operator.regionId());
    if (!hasRoom(operator.kind())
        || (present != null && !operator.replaces(present.operator))
        || !quota.take(operator)) {
      return false;
    }
    if (present != null) {
      end(present, OperatorStatus.State.REPLACE, "replaced by " + operator.description());
    }
    counts.merge(operator.kind(), 1, Integer::sum);
    happened.begins(operator);
    var one = new Running(operator, clock.monotonicNanos());
    running.put(operator.regionId(), one);
    var region = regions.apply(operator.regionId());
    if (region != null) {
      pledge(one, Pledges.changes(region, operator.steps()));
    }
    log.atInfo()
        .addKeyValue("region", operator.regionId())
        .addKeyValue("operator", operator.description())
        .addKeyValue("steps", operator.steps())
        .log("operator started");
    return true;
  }

  private void pledge(Running one, Map<Long, Regions.Tally> changes) {
    if (!changes.equals(one.pledge)) {
      pledges.replace(one.pledge, changes);
      one.pledge = changes;
    }
  }

  /// The influence of all running operators on the store.
  public Regions.Tally pledged(long store) {
    return pledges.of(store);
  }

  /// The influence on the store of the running operators whose Region matches the filter.
  public Regions.Tally pledged(long store, LongPredicate wanted) {
    return running.values().stream()
        .filter(one -> wanted.test(one.operator.regionId()))
        .map(one -> one.pledge.getOrDefault(store, Regions.Tally.NONE))
        .reduce(Regions.Tally.NONE, Regions.Tally::plus);
  }

  /// All running operators, ordered by Region id.
  public List<OperatorStatus> all() {
    return running.values().stream()
        .map(one -> new OperatorStatus(one.operator, OperatorStatus.State.RUNNING, ""))
        .toList();
  }

  /// The operator event counters.
  public Map<OperatorCounts.Event, Long> counts() {
    return happened.all();
  }

  /// The status of the Region's running or most recent operator, or null if it had none recently.
  public @Nullable OperatorStatus status(long regionId) {
    var now = running.get(regionId);
    return now != null
        ? new OperatorStatus(now.operator, OperatorStatus.State.RUNNING, "")
        : ended.get(regionId);
  }

  /// Advances the Region's operator on a heartbeat. Returns the command to send, or null.
  public @Nullable Order advance(RegionInfo region) {
    var one = running.get(region.id());
    if (one == null) {
      return null;
    }
    var operator = one.operator;
    if (operator.isOvertaken(region)) {
      end(one, OperatorStatus.State.CANCEL, "epoch not match");
      return null;
    }
    while (one.done < operator.steps().size() && operator.steps().get(one.done).isDone(region)) {
      one.done++;
      one.orderedNanos = Running.NEVER;
    }
    if (one.done == operator.steps().size()) {
      end(one, OperatorStatus.State.SUCCESS, "");
      return null;
    }
    pledge(
        one, Pledges.changes(region, operator.steps().subList(one.done, operator.steps().size())));
    if (hasTimedOut(one)) {
      return null;
    }
    var step = operator.steps().get(one.done);
    var obstacle = step.obstacle(region);
    if (obstacle != null) {
      end(one, OperatorStatus.State.CANCEL, obstacle);
      return null;
    }
    return order(one, step, region);
  }

  /// Returns the commands that are due to be resent, and ends timed-out operators.
  public List<Order> push() {
    var orders = new ArrayList<Order>();
    for (Running one : List.copyOf(running.values())) {
      var region = regions.apply(one.operator.regionId());
      if (region == null) {
        end(one, OperatorStatus.State.CANCEL, "region not found");
      } else if (!hasTimedOut(one) && isDue(one)) {
        var order = advance(region);
        if (order != null) {
          orders.add(order);
        }
      }
    }
    return orders;
  }

  /// Whether the Region's operator is a balancing one, which a checker's operator would replace.
  public boolean isBalancing(long regionId) {
    var one = running.get(regionId);
    return one != null && one.operator.kind().isBalancing();
  }

  /// Whether slow store eviction would replace the Region's operator.
  public boolean isPreemptible(long regionId) {
    var one = running.get(regionId);
    return one != null && one.operator.isPreemptible();
  }

  /// Whether the Region is the target of a running merge.
  public boolean isTakingOver(long regionId) {
    var one = running.get(regionId);
    return one != null && one.operator.steps().getLast() instanceof Step.TakeOver;
  }

  /// The number of operators that are currently at their merge step.
  public long merging() {
    return running.values().stream()
        .filter(one -> one.operator.steps().get(one.done) instanceof Step.Merge)
        .count();
  }

  /// Ends the operator of a Region whose range another Region now covers. For a merge source this
  /// is success.
  public void gone(long regionId) {
    var one = running.get(regionId);
    if (one != null && one.operator.steps().getLast() instanceof Step.Merge) {
      one.done = one.operator.steps().size();
      end(one, OperatorStatus.State.SUCCESS, "");
    } else {
      cancel(regionId, "region not found");
    }
  }

  /// Cancels the Region's operator, if any.
  public void cancel(long regionId, String reason) {
    var one = running.get(regionId);
    if (one != null) {
      end(one, OperatorStatus.State.CANCEL, reason);
    }
  }

  private boolean isDue(Running one) {
    return one.orderedNanos == Running.NEVER
        || clock.monotonicNanos() - one.orderedNanos >= REPEAT_NANOS;
  }

  private @Nullable Order order(Running one, Step step, RegionInfo region) {
    var leader = region.leader();
    if (leader == null || !region.isReported()) {
      return null;
    }
    one.orderedNanos = clock.monotonicNanos();
    return switch (guard.judge(region, step)) {
      case StepGuard.Verdict.Go _ -> toOrder(step, region, leader);
      case StepGuard.Verdict.First first -> toOrder(first.step(), region, leader);
      case StepGuard.Verdict.Wait _ -> null;
      case StepGuard.Verdict.Cancel(var reason) -> {
        end(one, OperatorStatus.State.CANCEL, reason);
        yield null;
      }
    };
  }

  private static @Nullable Order toOrder(Step step, RegionInfo region, Peer leader) {
    Order.@Nullable Command command =
        switch (step) {
          case Step.AddLearner add ->
              // Once the learner exists, only wait for its snapshot.
              region.region().peer(add.peerId()) != null
                  ? null
                  : new Order.Command.AddLearner(
                      new Peer(add.peerId(), add.store(), Peer.Role.LEARNER));
          case Step.Promote promote ->
              new Order.Command.AddVoter(
                  new Peer(promote.peerId(), promote.store(), Peer.Role.VOTER));
          case Step.Swap(var voter, var learner) ->
              // The leader leaves the joint state automatically.
              region.inJointState() ? null : new Order.Command.Swap(voter, learner);
          case Step.RemovePeer remove -> {
            var peer = region.region().peer(remove.peerId());
            yield peer == null ? null : new Order.Command.Remove(peer);
          }
          case Step.Merge merge -> new Order.Command.Merge(merge.target());
          case Step.TakeOver _ -> null;
          case Step.TransferLeader transfer -> {
            var peer = region.region().peerOn(transfer.store());
            yield peer == null ? null : new Order.Command.Transfer(peer);
          }
          case Step.Split split -> new Order.Command.Split(split.policy(), split.keys());
        };
    return command == null
        ? null
        : new Order(region.id(), region.region().epoch(), leader, command);
  }

  private boolean hasTimedOut(Running one) {
    long nanos = clock.monotonicNanos() - one.startedNanos;
    if (nanos < one.operator.timeout().toNanos()) {
      return false;
    }
    end(one, OperatorStatus.State.TIMEOUT, "");
    return true;
  }

  private void end(Running one, OperatorStatus.State state, String reason) {
    long id = one.operator.regionId();
    running.remove(id);
    counts.merge(one.operator.kind(), -1, Integer::sum);
    happened.ends(one.operator, state);
    pledge(one, Map.of());
    if (state != OperatorStatus.State.SUCCESS) {
      cancelSibling(one.operator);
    }
    ended.remove(id);
    ended.put(id, new OperatorStatus(one.operator, state, reason));
    var level =
        switch (state) {
          case RUNNING, SUCCESS, CANCEL, REPLACE -> log.atInfo();
          case TIMEOUT -> log.atWarn();
        };
    level
        .addKeyValue("region", id)
        .addKeyValue("operator", one.operator.description())
        .addKeyValue("state", state)
        .addKeyValue("steps_done", one.done + "/" + one.operator.steps().size())
        .addKeyValue("ms", (clock.monotonicNanos() - one.startedNanos) / 1_000_000)
        .addKeyValue("reason", reason)
        .log("operator ended");
  }

  /// Cancels the other operator of a merge, which is useless alone.
  private void cancelSibling(Operator operator) {
    switch (operator.steps().getLast()) {
      case Step.Merge(_, var target) -> cancelMerge(target.id());
      case Step.TakeOver(var source) -> cancelMerge(source.id());
      case Step.AddLearner _,
          Step.Swap _,
          Step.Promote _,
          Step.RemovePeer _,
          Step.TransferLeader _,
          Step.Split _ -> {}
    }
  }

  private void cancelMerge(long regionId) {
    var one = running.get(regionId);
    if (one != null && one.operator.description().equals(Step.Merge.DESCRIPTION)) {
      end(one, OperatorStatus.State.CANCEL, "related merge region");
    }
  }

  private static final class Running {
    private static final long NEVER = Long.MIN_VALUE;

    private final Operator operator;
    private final long startedNanos;
    private int done;
    private long orderedNanos = NEVER;
    private Map<Long, Regions.Tally> pledge = Map.of();

    Running(Operator operator, long startedNanos) {
      this.operator = operator;
      this.startedNanos = startedNanos;
    }
  }
}
