package dev.cairn.tools.drill;

import dev.cairn.tools.io.PdHttp;

/// The cluster that a drill strikes.
interface Site {
  /// Returns when the Regions that nobody uses rest, as most of a cluster's Regions do, if that
  /// matters.
  void awaitRest();

  /// Strikes, and answers what was done.
  String strike(Strike how);

  /// Undoes that; returns when the cluster is whole again.
  void mend();

  /// Throws unless all replicas of each Region hold the same.
  void compareReplicas();

  /// The drill's own cluster.
  ///
  /// @param unused how many Regions nobody uses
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

  /// Somebody's cluster, whose processes are none of the drill's business.
  record Foreign(PdHttp pd) implements Site {
    @Override
    public void awaitRest() {
      // Whether its Regions rest is not known.
    }

    @Override
    public String strike(Strike how) {
      return how.region(pd);
    }

    @Override
    public void mend() {
      // Nothing is broken when a Region's leader has changed.
    }

    @Override
    public void compareReplicas() {
      // 'cairn ctl region --check' does, when its owner wants that.
    }
  }
}
