package dev.cairn.cluster.plan;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/// The wanted servers, the installed ones, and PD's view.
///
/// @param settings the changes that the settings in PD still need
public record Observation(
    List<Server> wanted,
    List<Instance> instances,
    ClusterState cluster,
    List<Step.Configure> settings) {
  public Observation {
    var order = Comparator.comparing(Server::kind).thenComparing(Server::name);
    wanted = wanted.stream().sorted(order).toList();
    instances = instances.stream().sorted(Comparator.comparing(Instance::server, order)).toList();
  }

  public Optional<Instance> instance(Server server) {
    return instances.stream().filter(each -> each.server().equals(server)).findAny();
  }

  public boolean isIn(Instance.State state, Server server) {
    return instance(server).filter(instance -> instance.state() == state).isPresent();
  }

  /// The same without the servers of these hosts.
  public Observation withoutHosts(Set<String> hosts) {
    return new Observation(
        wanted.stream().filter(server -> !hosts.contains(server.address().host())).toList(),
        instances.stream().filter(each -> !hosts.contains(each.server().address().host())).toList(),
        cluster,
        settings);
  }

  /// The same with only the servers of some kinds.
  Observation ofKinds(Predicate<Server.Kind> kinds) {
    return new Observation(
        wanted.stream().filter(server -> kinds.test(server.kind())).toList(),
        instances.stream().filter(each -> kinds.test(each.server().kind())).toList(),
        cluster.withServers(
            cluster.servers().stream().filter(each -> kinds.test(each.kind())).toList()),
        settings);
  }

  Observation withInstances(UnaryOperator<Instance> change) {
    return new Observation(wanted, instances.stream().map(change).toList(), cluster, settings);
  }

  /// The wanted servers that have one of these names or hosts. Throws [CairnException] for an
  /// unknown one.
  public List<Server> named(List<String> names) {
    for (var name : names) {
      if (wanted.stream().noneMatch(server -> isNamed(server, name))) {
        throw new CairnException(
            ErrorCode.CONFIG_INVALID, "the topology has no server or host '" + name + "'");
      }
    }
    return wanted.stream()
        .filter(server -> names.stream().anyMatch(name -> isNamed(server, name)))
        .toList();
  }

  private static boolean isNamed(Server server, String name) {
    return server.name().equals(name) || server.address().host().equals(name);
  }

  /// The wanted servers that are not installed.
  public List<Server> missing() {
    return wanted.stream().filter(server -> instance(server).isEmpty()).toList();
  }

  /// The installed servers that are not wanted.
  public List<Server> surplus() {
    return instances.stream()
        .map(Instance::server)
        .filter(server -> !wanted.contains(server))
        .toList();
  }

  /// Why the server is not fully ready; empty if it is.
  public String problem(Server server) {
    var instance = instance(server).orElse(null);
    if (instance == null) {
      return "not installed";
    }
    if (instance.state() == Instance.State.LOST) {
      return "has lost its data" + (instance.detail().isEmpty() ? "" : ": " + instance.detail());
    }
    if (instance.state() != Instance.State.RUNNING) {
      return instance.state().name().toLowerCase(Locale.ROOT)
          + (instance.detail().isEmpty() ? "" : ": " + instance.detail());
    }
    var problem =
        cluster
            .find(server)
            .map(Registration::problem)
            .orElse(cluster.isKnown() ? "not registered with PD" : cluster.outage());
    return problem.isEmpty() || instance.detail().isEmpty()
        ? problem
        : problem + "; " + instance.detail();
  }

  /// The differences from the wanted cluster, for a person to confirm.
  public List<String> changes() {
    return changesExcept(List.of());
  }

  List<String> changesExcept(List<Server> replaced) {
    var changes = new ArrayList<String>();
    missing().stream()
        .filter(server -> !replaced.contains(server))
        .forEach(server ->
            changes.add("install and start " + server.name() + " at " + server.address()));
    for (var instance : instances) {
      var server = instance.server();
      if (!wanted.contains(server) || replaced.contains(server)) {
        continue;
      }
      if (problem(server).isEmpty()
          && cluster.find(server).filter(store -> !store.removal().isEmpty()).isPresent()) {
        changes.add("cancel the removal of " + server.name());
      }
      if (instance.hasStaleFiles()) {
        changes.add("send roles, certificates and PD addresses to " + server.name());
      }
      if (instance.state() == Instance.State.STOPPED
          || instance.state() == Instance.State.STOPPING) {
        changes.add("start " + server.name());
      } else if (instance.isOutdated()) {
        changes.add("restart " + server.name() + " with the new release or configuration");
      }
    }
    surplus()
        .forEach(server ->
            changes.add("remove " + server.name() + " from the cluster, and keep its files"));
    settings.forEach(setting -> changes.add(setting.text()));
    return changes;
  }
}
