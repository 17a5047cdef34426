package dev.cairn.operator;

import dev.cairn.cluster.control.Topology;
import dev.cairn.cluster.plan.Instance;
import dev.cairn.cluster.plan.Instance.State;
import dev.cairn.cluster.plan.Server;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// The HTTP servers in an [Inventory]. They have no claim, so one is installed while its ConfigMap
/// exists. That holds the [Template] of its Pods until its turn in a change.
record HttpPods(ServerObjects objects, Inventory inventory) {

  private boolean hasService() {
    var service = objects.client().resource(objects.manifests().httpService()).get();
    return service != null && objects.manifests().isOwn(service);
  }

  /// Keeps the Service and the disruption budget in line with the servers.
  void maintain(Topology topology) {
    int count = inventory.httpRecords().size();
    if (count > 0) {
      objects.apply(objects.manifests().httpService());
      objects.apply(objects.manifests().budget(Server.Kind.HTTP, count));
    } else if (!topology.hasHttpServers() && hasService()) {
      objects.client().resource(objects.manifests().httpService()).delete();
    }
  }

  /// @param refusals see [ServerObjects#replaceMissingPods]
  List<Instance> instances(Topology topology, Nodes nodes, Map<String, String> refusals) {
    var instances = new ArrayList<Instance>();
    for (var record : inventory.httpRecords()) {
      var server = Server.decode(record.identity());
      var pod = inventory.pod(server).orElse(null);
      if (topology.settings().containsKey(server)) {
        var status = Inspection.status(pod, nodes, refusals.get(server.name()));
        var revision =
            pod == null
                ? objects.revision(server, record.template())
                : Manifests.annotation(pod, Manifests.REVISION);
        boolean isOutdated =
            !revision.equals(objects.revision(server, wanted(topology, server).template()));
        instances.add(
            new Instance(server, status.state(), isOutdated, false, false, status.detail()));
      } else {
        // The planner retires no unreachable server, but the operator needs no node for that.
        instances.add(
            new Instance(
                server, pod == null ? State.STOPPED : State.RUNNING, false, false, false, ""));
      }
    }
    return instances;
  }

  void start(Topology topology, Server server) {
    var stored = inventory.storedRecord(server);
    var record = stored.orElseGet(() -> wanted(topology, server));
    // Its Pod may have outlasted its ConfigMap.
    objects.save(record);
    objects.startPod(record, "", false);
  }

  /// The record with the template that the resource asks for.
  ServerRecord wanted(Topology topology, Server server) {
    var template =
        Template.wanted(
            objects.manifests().cluster().getSpec(),
            server.kind(),
            topology.config(server, "0.0.0.0"));
    return new ServerRecord(
        server.encode(), "", template, ServerRecord.Trial.CHANGE, ServerRecord.Data.NONE);
  }
}
