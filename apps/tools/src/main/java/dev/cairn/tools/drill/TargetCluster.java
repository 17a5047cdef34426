package dev.cairn.tools.drill;

import dev.cairn.tools.io.PdHttpClient;

/// The cluster into which a drill injects its fault.
interface TargetCluster {
  /// Waits until unused Regions hibernate, as most do in a real cluster, if the drill depends on
  /// it.
  void awaitHibernation();

  /// Injects the fault and returns its description.
  String injectFault(FaultInjector injector);

  /// Reverts the fault and waits until the cluster is healthy.
  void repair();

  /// Throws unless all replicas of each Region have the same data.
  void compareReplicas();

  /// A cluster that the drill started.
  ///
  /// @param unused the number of Regions without load
  record Managed(DrillKind kind, ServerProcessGroup fleet, ClusterHealthWaiter health, int unused)
      implements TargetCluster {
    @Override
    public void awaitHibernation() {
      if (kind.removesLeaders()) {
        health.awaitHibernation(unused);
      }
    }

    @Override
    public String injectFault(FaultInjector injector) {
      return injector.inject(kind, fleet, health);
    }

    @Override
    public void repair() {
      fleet.repair();
      health.awaitHealthy(false);
    }

    @Override
    public void compareReplicas() {
      health.awaitHealthy(true);
    }
  }

  /// An existing cluster, whose processes the drill does not touch.
  record External(PdHttpClient pd) implements TargetCluster {
    @Override
    public void awaitHibernation() {
      // The drill cannot tell whether its Regions hibernate.
    }

    @Override
    public String injectFault(FaultInjector injector) {
      return injector.transferLeader(pd);
    }

    @Override
    public void repair() {
      // A leader transfer leaves nothing to repair.
    }

    @Override
    public void compareReplicas() {
      // Left to the operator: 'cairn ctl region --check'.
    }
  }
}
