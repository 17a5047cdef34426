package dev.cairn.tools.drill;

import dev.cairn.tools.io.PdHttp;

/// The cluster into which a drill injects its fault.
interface Site {
  /// Waits until unused Regions hibernate, as most do in a real cluster, if the drill depends on
  /// it.
  void awaitRest();

  /// Injects the fault and returns its description.
  String strike(Strike how);

  /// Reverts the fault and waits until the cluster is healthy.
  void mend();

  /// Throws unless all replicas of each Region have the same data.
  void compareReplicas();

  /// A cluster that the drill started.
  ///
  /// @param unused the number of Regions without load
  record Own(Kind kind, Fleet fleet, Health health, int unused) implements Site {
    @Override
    public void awaitRest() {
      if (kind.takesLeaders()) {
        health.awaitRest(unused);
      }
    }

    @Override
    public String strike(Strike how) {
      return how.own(kind, fleet, health);
    }

    @Override
    public void mend() {
      fleet.mend();
      health.awaitWhole(false);
    }

    @Override
    public void compareReplicas() {
      health.awaitWhole(true);
    }
  }

  /// An existing cluster, whose processes the drill does not touch.
  record Foreign(PdHttp pd) implements Site {
    @Override
    public void awaitRest() {
      // The drill cannot tell whether its Regions hibernate.
    }

    @Override
    public String strike(Strike how) {
      return how.region(pd);
    }

    @Override
    public void mend() {
      // A leader transfer leaves nothing to repair.
    }

    @Override
    public void compareReplicas() {
      // Left to the operator: 'cairn ctl region --check'.
    }
  }
}
