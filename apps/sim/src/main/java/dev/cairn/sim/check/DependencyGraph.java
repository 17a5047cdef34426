package dev.cairn.sim.check;

import dev.cairn.sim.check.Dependency.Kind;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// A graph of transaction dependencies with cycle detection. It finds the strongly connected
/// components (Tarjan 1972), then searches each breadth-first for a short cycle.
final class DependencyGraph {
  private final Map<Integer, List<Dependency>> outgoing = new TreeMap<>();

  void add(Dependency dependency) {
    outgoing.computeIfAbsent(dependency.from(), _ -> new ArrayList<>()).add(dependency);
    outgoing.computeIfAbsent(dependency.to(), _ -> new ArrayList<>());
  }

  /// Returns a short cycle, if there is one.
  ///
  /// @param snapshotIsolation whether to ignore cycles with two consecutive READ_WRITE edges, which
  ///   snapshot isolation allows
  Optional<List<Dependency>> findCycle(boolean snapshotIsolation) {
    for (var component : components()) {
      for (int start : component) {
        var found = findCycleThrough(start, component, snapshotIsolation);
        if (found.isPresent()) {
          return found;
        }
      }
    }
    return Optional.empty();
  }

  /// A search state: the node, and whether a READ_WRITE edge led to it.
  private record SearchState(int node, boolean afterReadWrite) {}

  /// The edge that led to a state, and the previous state (null at the start).
  private record Predecessor(@Nullable SearchState previous, Dependency edge) {}

  private Optional<List<Dependency>> findCycleThrough(
      int start, Set<Integer> component, boolean snapshotIsolation) {
    // The first edge decides whether the edge that closes the cycle may be a READ_WRITE.
    for (var first : outgoing.getOrDefault(start, List.of())) {
      if (!component.contains(first.to())) {
        continue;
      }
      boolean firstIsReadWrite = first.kind() == Kind.READ_WRITE;
      Map<SearchState, Predecessor> reached = new HashMap<>();
      Deque<SearchState> queue = new ArrayDeque<>();
      var begin = new SearchState(first.to(), firstIsReadWrite);
      reached.put(begin, new Predecessor(null, first));
      queue.add(begin);
      while (!queue.isEmpty()) {
        var state = queue.remove();
        for (var next : outgoing.getOrDefault(state.node(), List.of())) {
          boolean isReadWrite = next.kind() == Kind.READ_WRITE;
          boolean skip = snapshotIsolation && isReadWrite && state.afterReadWrite();
          if (skip || !component.contains(next.to())) {
            continue;
          }
          if (next.to() == start && !(snapshotIsolation && isReadWrite && firstIsReadWrite)) {
            return Optional.of(path(reached, state, next));
          }
          var nextState = new SearchState(next.to(), isReadWrite);
          if (reached.putIfAbsent(nextState, new Predecessor(state, next)) == null) {
            queue.add(nextState);
          }
        }
      }
    }
    return Optional.empty();
  }

  private static List<Dependency> path(
      Map<SearchState, Predecessor> reached, SearchState end, Dependency last) {
    var path = new ArrayList<Dependency>();
    path.add(last);
    for (@Nullable SearchState at = end; at != null; ) {
      var step = Objects.requireNonNull(reached.get(at));
      path.addFirst(step.edge());
      at = step.previous();
    }
    return path;
  }

  /// The strongly connected components with at least two nodes.
  private List<Set<Integer>> components() {
    var found = new ArrayList<Set<Integer>>();
    var search = new Tarjan(found);
    outgoing.keySet().forEach(search::visit);
    return found;
  }

  /// Iterative, because long histories would overflow the stack.
  private final class Tarjan {
    private final List<Set<Integer>> found;
    private final Map<Integer, Integer> index = new TreeMap<>();
    private final Map<Integer, Integer> low = new TreeMap<>();
    private final Deque<Integer> stack = new ArrayDeque<>();
    private final Set<Integer> onStack = new TreeSet<>();

    Tarjan(List<Set<Integer>> found) {
      this.found = found;
    }

    private record Frame(int node, int nextEdge) {}

    void visit(int root) {
      if (index.containsKey(root)) {
        return;
      }
      Deque<Frame> frames = new ArrayDeque<>();
      enter(root);
      frames.push(new Frame(root, 0));
      while (!frames.isEmpty()) {
        var frame = frames.pop();
        int node = frame.node();
        var edges = outgoing.getOrDefault(node, List.of());
        if (frame.nextEdge() < edges.size()) {
          frames.push(new Frame(node, frame.nextEdge() + 1));
          int to = edges.get(frame.nextEdge()).to();
          if (!index.containsKey(to)) {
            enter(to);
            frames.push(new Frame(to, 0));
          } else if (onStack.contains(to)) {
            lower(node, index.getOrDefault(to, 0));
          }
        } else {
          leave(node);
          if (!frames.isEmpty()) {
            lower(frames.peek().node(), low.getOrDefault(node, 0));
          }
        }
      }
    }

    private void enter(int node) {
      index.put(node, index.size());
      low.put(node, index.size() - 1);
      stack.push(node);
      onStack.add(node);
    }

    private void lower(int node, int value) {
      low.merge(node, value, Math::min);
    }

    private void leave(int node) {
      if (!low.getOrDefault(node, -1).equals(index.get(node))) {
        return;
      }
      var component = new TreeSet<Integer>();
      int member;
      do {
        member = stack.pop();
        onStack.remove(member);
        component.add(member);
      } while (member != node);
      if (component.size() > 1) {
        found.add(component);
      }
    }
  }
}
