package dev.cairn.pd;

import dev.cairn.base.env.Env;
import dev.cairn.base.env.Loop;
import dev.cairn.base.error.CairnException;
import dev.cairn.pd.grpc.etcd.EtcdServices;
import dev.cairn.pd.member.Membership;
import dev.cairn.pd.replica.Tenure;
import dev.cairn.pd.revisions.Revisions;
import java.util.function.Consumer;

/// The etcd store of one leader term and the loop it runs on.
record EtcdRoom(Revisions revisions, Loop loop) {
  /// Loads the store; throws [CairnException] if that fails. Later failures go to `onFatal`.
  static EtcdRoom open(Env env, Tenure tenure, Membership membership, Consumer<Throwable> onFatal) {
    var loop = env.loops().open("pd-etcd", onFatal);
    var header = EtcdServices.header(membership, tenure.term());
    var around = new Revisions.Surroundings(env.clock(), env.dice(), loop, header, tenure::holds);
    try {
      return new EtcdRoom(new Revisions(tenure, around, onFatal::accept), loop);
    } catch (CairnException e) {
      loop.close();
      throw e;
    }
  }

  /// Stops serving. Idempotent.
  void close() {
    revisions.close();
    loop.close();
  }
}
