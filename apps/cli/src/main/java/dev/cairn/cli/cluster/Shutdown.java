package dev.cairn.cli.cluster;

import static java.util.stream.Collectors.joining;

import dev.cairn.base.env.SystemEnv;
import dev.cairn.cluster.control.Controller;
import dev.cairn.cluster.plan.Instance;
import dev.cairn.cluster.plan.Observation;
import dev.cairn.cluster.plan.Server;
import dev.cairn.cluster.ssh.SshPlatform;
import dev.cairn.rpc.channel.Deadline;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/// Stops all servers of a cluster, and verifies that none is left at their addresses.
record Shutdown(SshPlatform platform, Controller controller, Observation seen) {
  private static final Set<Instance.State> DOWN =
      Set.of(Instance.State.STOPPED, Instance.State.MAINTENANCE, Instance.State.LOST);

  /// Throws if a server runs that this command cannot stop.
  void requireControl() {
    var foreign = listening(seen.missing());
    if (!foreign.isEmpty()) {
      throw TopologyCommand.failure(
          "these servers answer, but are not installed where the topology says, so nothing was stopped; check 'directory': "
              + foreign);
    }
  }

  /// In the order in which they stop: PD is last.
  List<Server> running() {
    return seen.instances().reversed().stream()
        .filter(instance ->
            !Set.of(Instance.State.STOPPED, Instance.State.MAINTENANCE).contains(instance.state()))
        .map(Instance::server)
        .toList();
  }

  void run(Duration timeout) throws InterruptedException {
    // After an interrupted stop, the flush could not finish.
    if (seen.cluster().isKnown()
        && seen.instances().stream()
            .filter(instance -> !instance.server().isHttp())
            .map(Instance::state)
            .noneMatch(
                state -> state == Instance.State.STOPPED || state == Instance.State.STOPPING)) {
      controller.flushLogBackup();
    }
    stop(timeout);
  }

  /// Like [#run], without a flush of the log backup.
  void stop(Duration timeout) throws InterruptedException {
    running().stream()
        .filter(server -> !seen.isIn(Instance.State.UNREACHABLE, server))
        .forEach(platform::stop);
    var deadline = Deadline.in(timeout, SystemEnv.create().clock());
    while (true) {
      var instances =
          platform.inspect(seen.cluster()).stream()
              .filter(instance -> seen.instance(instance.server()).isPresent())
              .toList();
      var left = instances.stream().filter(instance -> !DOWN.contains(instance.state())).toList();
      if (left.isEmpty()) {
        var answering = listening(instances.stream().map(Instance::server).toList());
        if (answering.isEmpty()) {
          return;
        }
        throw TopologyCommand.failure("other processes answer at the addresses of " + answering);
      }
      if (deadline.expired()
          || left.stream().allMatch(instance -> instance.state() == Instance.State.UNREACHABLE)) {
        throw TopologyCommand.failure(
            left.stream()
                .map(instance -> (instance.server().name() + " " + instance.detail()).strip())
                .collect(joining(", ", "not stopped: ", "")));
      }
      Thread.sleep(TopologyCommand.POLL_INTERVAL);
    }
  }

  private String listening(List<Server> servers) {
    return servers.stream()
        .filter(controller::isListening)
        .map(server -> server.name() + " (" + server.address() + ")")
        .collect(joining(", "));
  }
}
