package dev.cairn.sim.node;

import dev.cairn.sim.runtime.Machine;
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
public final class PdNodes {
  private static final long PATIENCE_NANOS = 1_000_000_000L;
  private static final long PAUSE_NANOS = 50_000_000L;
  private static final int ROUNDS = 20;

  private final List<PdNode> members = new ArrayList<>();
  private final Map<Long, PdNode> byId = new HashMap<>();
  private final Map<Integer, Integer> taken = new HashMap<>();

  PdNodes() {}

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

  static String url(Machine machine) {
    return "http://" + machine.name() + ":2380";
  }

  void belongs(long id, PdNode member) {
    byId.put(id, member);
  }

  @Nullable PdNode find(long id) {
    return byId.get(id);
  }

  /// Direct access to the services of the leader with the highest term; null if there is none.
  public @Nullable PdRoom room() {
    @Nullable PdRoom newest = null;
    for (var member : members) {
      var room = member.room();
      if (room != null && (newest == null || room.life() > newest.life())) {
        newest = room;
      }
    }
    return newest;
  }

  /// Calls the PD leader. `answer` runs on the simulation thread, or never if no response arrives.
  public <T> void ask(Machine from, Function<PdRoom, T> question, Consumer<T> answer) {
    ask(from, question, answer, ROUNDS * members.size());
  }

  /// Calls the PD leader from a fiber of that machine; returns null on timeout.
  <T> @Nullable T await(Machine from, Function<PdRoom, T> question, long patienceNanos) {
    var fiber = from.world().fiber();
    var answer = new AtomicReference<@Nullable T>();
    ask(
        from,
        question,
        found -> {
          answer.set(found);
          fiber.wake();
        });
    fiber.await(() -> answer.get() != null, patienceNanos);
    return answer.get();
  }

  private <T> void ask(
      Machine from, Function<PdRoom, T> question, Consumer<T> answer, int attempts) {
    int asked = taken.getOrDefault(from.number(), 0);
    var heard = new AtomicBoolean();
    members
        .get(asked)
        .ask(
            from,
            question,
            found -> {
              heard.set(true);
              answer.accept(found);
            },
            () -> {
              heard.set(true);
              lookElsewhere(from, asked);
              if (attempts > 1) {
                from.world().after(PAUSE_NANOS, () -> ask(from, question, answer, attempts - 1));
              }
            });
    if (members.size() > 1) {
      // The request may have taken effect, so it is not retried. The next goes to another member.
      from.world()
          .after(
              PATIENCE_NANOS,
              () -> {
                if (!heard.get()) {
                  lookElsewhere(from, asked);
                }
              });
    }
  }

  private void lookElsewhere(Machine from, int asked) {
    if (taken.getOrDefault(from.number(), 0) == asked) {
      taken.put(from.number(), (asked + 1) % members.size());
    }
  }
}
