package dev.cairn.sim.fault;

import dev.cairn.sim.node.PdNode;
import dev.cairn.sim.runtime.SimNetwork.Link;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/// Injects network faults. Only messages between stores are duplicated or reordered, because the
/// connections of clients and PD rule that out.
final class NetworkFaults {
  private static final String NETWORK_NODE = "network";

  private final FaultContext context;

  NetworkFaults(FaultContext context) {
    this.context = context;
  }

  private int machines() {
    return 1 + context.stores().size() + context.cluster().clients().size();
  }

  private Link link(int from, int to) {
    return context.cluster().network().link(from, to);
  }

  private void cut(String where, FaultKind kind, String detail, List<Link> links) {
    context.traceFault(where, kind, detail);
    links.forEach(Link::cut);
    context.scheduleHeal(where, kind, () -> links.forEach(Link::reconnect));
  }

  void partition() {
    var left = new ArrayList<Integer>();
    var right = new ArrayList<Integer>();
    for (int machine = 0; machine < machines(); machine++) {
      (context.random().nextBoolean(0.5) ? left : right).add(machine);
    }
    var links = new ArrayList<Link>();
    for (int a : left) {
      for (int b : right) {
        links.add(link(a, b));
        links.add(link(b, a));
      }
    }
    cut(NETWORK_NODE, FaultKind.PARTITION, " " + left + " | " + right, links);
  }

  /// Usually spares the client links, so that clients still reach the isolated store.
  void cutOneWay() {
    var machine = context.randomStore().machine();
    int bound = context.random().nextBoolean(0.7) ? 1 + context.stores().size() : machines();
    boolean out = context.random().nextBoolean(0.5);
    var links = new ArrayList<Link>();
    for (int other = context.random().nextInt(2); other < bound; other++) {
      if (other != machine.number()) {
        links.add(out ? link(machine.number(), other) : link(other, machine.number()));
      }
    }
    cut(machine.name(), FaultKind.ONE_WAY, out ? " unheard" : " deaf", links);
  }

  void cutStorePair() {
    int one = context.randomStore().machine().number();
    int other = context.randomStore().machine().number();
    if (one != other) {
      cut(
          context.stores().get(one - 1).machine().name(),
          FaultKind.PARTIAL,
          " and store" + other,
          List.of(link(one, other), link(other, one)));
    }
  }

  /// Spares the client links, and sometimes one store.
  void resetConnections() {
    var machine = context.randomStore().machine();
    int spared = context.random().nextBoolean(0.3) ? context.randomStore().machine().number() : 0;
    var links = new ArrayList<Link>();
    for (var store : context.stores()) {
      int other = store.machine().number();
      if (other != machine.number() && other != spared) {
        links.add(link(machine.number(), other));
        links.add(link(other, machine.number()));
      }
    }
    context.traceFault(machine.name(), FaultKind.RESET, "");
    links.forEach(Link::refuse);
    context.scheduleHeal(machine.name(), FaultKind.RESET, () -> links.forEach(Link::reconnect));
  }

  /// Clients may still reach the member that the other members cannot.
  void isolatePdMember() {
    var members = context.cluster().pd().members();
    var machine = context.random().pick(members).machine();
    boolean fromAll = members.size() == 1 || context.random().nextBoolean(0.4);
    var links = new ArrayList<Link>();
    for (int other : fromAll ? allMachines() : numbers(members)) {
      if (other != machine.number()) {
        links.add(link(machine.number(), other));
        links.add(link(other, machine.number()));
      }
    }
    cut(machine.name(), FaultKind.PD_CUT, fromAll ? " from everybody" : " from the others", links);
  }

  private List<Integer> allMachines() {
    return IntStream.range(0, context.cluster().network().machineCount()).boxed().toList();
  }

  private static List<Integer> numbers(List<PdNode> members) {
    return members.stream().map(member -> member.machine().number()).toList();
  }

  private List<Link> linksBetweenStores() {
    var links = new ArrayList<Link>();
    for (var from : context.stores()) {
      for (var to : context.stores()) {
        links.add(link(from.machine().number(), to.machine().number()));
      }
    }
    return links;
  }

  void dropMessages() {
    double rate = context.random().logUniform(1, 40) / 100.0;
    var links =
        context.random().nextBoolean(0.3)
            ? context.cluster().network().allLinks()
            : linksBetweenStores();
    context.traceFault(NETWORK_NODE, FaultKind.LOSS, " " + rate);
    links.forEach(link -> link.setLossRate(rate));
    context.scheduleHeal(
        NETWORK_NODE, FaultKind.LOSS, () -> links.forEach(link -> link.setLossRate(0)));
  }

  void duplicate() {
    double rate = context.random().logUniform(1, 50) / 100.0;
    var links = linksBetweenStores();
    context.traceFault(NETWORK_NODE, FaultKind.DUPLICATE, " " + rate);
    links.forEach(link -> link.setDuplicationRate(rate));
    context.scheduleHeal(
        NETWORK_NODE, FaultKind.DUPLICATE, () -> links.forEach(link -> link.setDuplicationRate(0)));
  }

  void reorder() {
    var links = linksBetweenStores();
    context.traceFault(NETWORK_NODE, FaultKind.REORDER, "");
    links.forEach(link -> link.setOrdered(false));
    context.scheduleHeal(
        NETWORK_NODE, FaultKind.REORDER, () -> links.forEach(link -> link.setOrdered(true)));
  }

  void delayMessages() {
    var machine = context.randomStore().machine();
    long max = context.random().logUniform(5_000_000, 500_000_000);
    var links = new ArrayList<Link>();
    for (int other = 0; other < machines(); other++) {
      links.add(link(machine.number(), other));
      links.add(link(other, machine.number()));
    }
    context.traceFault(machine.name(), FaultKind.SLOW_LINK, "");
    links.forEach(link -> link.setLatency(1_000_000, max));
    context.scheduleHeal(
        machine.name(), FaultKind.SLOW_LINK, () -> links.forEach(Link::resetLatency));
  }
}
