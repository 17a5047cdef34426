package dev.cairn.sim.node;

import dev.cairn.sim.runtime.SimMachine;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The members of the simulated PD cluster, and leader discovery for their callers. Each machine
/// calls the member it believes to lead, and moves to the next one on failure.
///
/// Used on the simulation thread only.
public final class SimPdCluster {
  private static final long FAILOVER_NANOS = 1_000_000_000L;
  private static final long RETRY_NANOS = 50_000_000L;
  private static final int ROUNDS = 20;

  private final List<PdNode> members = new ArrayList<>();
  private final Map<Long, PdNode> byId = new HashMap<>();
  private final Map<Integer, Integer> leaderGuess = new HashMap<>();

  SimPdCluster() {}

  void add(PdNode member) {
    members.add(member);
  }

  public List<PdNode> members() {
    return members;
  }

  SortedMap<String, String> urls() {
    var urls = new TreeMap<String, String>();
    members.forEach(one -> urls.put(one.machine().name(), url(one.machine())));
    return urls;
  }

  static String url(SimMachine machine) {
    return "http://" + machine.name() + ":2380";
  }

  void register(long id, PdNode member) {
    byId.put(id, member);
  }

  @Nullable PdNode find(long id) {
    return byId.get(id);
  }

  /// Direct access to the services of the leader with the highest term; null if there is none.
  public @Nullable SimPdServices leaderServices() {
    @Nullable SimPdServices newest = null;
    for (var member : members) {
      var services = member.services();
      if (services != null && (newest == null || services.term() > newest.term())) {
        newest = services;
      }
    }
    return newest;
  }

  /// Calls the PD leader. `callback` runs on the simulation thread, or never if no response
  /// arrives.
  public <T> void call(SimMachine from, Function<SimPdServices, T> request, Consumer<T> callback) {
    call(from, request, callback, ROUNDS * members.size());
  }

  /// Calls the PD leader from a fiber of that machine; returns null on timeout.
  <T> @Nullable T callAndWait(
      SimMachine from, Function<SimPdServices, T> request, long timeoutNanos) {
    var fiber = from.world().fiber();
    var result = new AtomicReference<@Nullable T>();
    call(
        from,
        request,
        response -> {
          result.set(response);
          fiber.wake();
        });
    fiber.await(() -> result.get() != null, timeoutNanos);
    return result.get();
  }

  private <T> void call(
      SimMachine from, Function<SimPdServices, T> request, Consumer<T> callback, int attempts) {
    int target = leaderGuess.getOrDefault(from.number(), 0);
    var responded = new AtomicBoolean();
    members
        .get(target)
        .call(
            from,
            request,
            response -> {
              responded.set(true);
              callback.accept(response);
            },
            () -> {
              responded.set(true);
              tryNextMember(from, target);
              if (attempts > 1) {
                from.world().after(RETRY_NANOS, () -> call(from, request, callback, attempts - 1));
              }
            });
    if (members.size() > 1) {
      // The request may have taken effect, so it is not retried. The next goes to another member.
      from.world()
          .after(
              FAILOVER_NANOS,
              () -> {
                if (!responded.get()) {
                  tryNextMember(from, target);
                }
              });
    }
  }

  private void tryNextMember(SimMachine from, int target) {
    if (leaderGuess.getOrDefault(from.number(), 0) == target) {
      leaderGuess.put(from.number(), (target + 1) % members.size());
    }
  }
}
