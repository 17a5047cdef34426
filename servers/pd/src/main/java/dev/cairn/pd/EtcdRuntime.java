package dev.cairn.pd;

import dev.cairn.base.env.Env;
import dev.cairn.base.env.Loop;
import dev.cairn.base.error.CairnException;
import dev.cairn.pd.api.grpc.etcd.EtcdServices;
import dev.cairn.pd.metadata.kv.FencedMetaStore;
import dev.cairn.pd.metadata.member.Membership;
import dev.cairn.pd.service.etcd.EtcdStore;
import java.util.function.Consumer;

/// The etcd store of one leader term and the loop it runs on.
record EtcdRuntime(EtcdStore store, Loop loop) {
  /// Loads the store; throws [CairnException] if that fails. Later failures go to `onFatal`.
  static EtcdRuntime open(
      Env env,
      FencedMetaStore meta,
      long term,
      Membership membership,
      Consumer<Throwable> onFatal) {
    var loop = env.loops().open("pd-etcd", onFatal);
    var header = EtcdServices.header(membership, term);
    var dependencies =
        new EtcdStore.Dependencies(env.clock(), env.random(), loop, header, meta::hasLease);
    try {
      return new EtcdRuntime(new EtcdStore(meta, dependencies, onFatal::accept), loop);
    } catch (CairnException e) {
      loop.close();
      throw e;
    }
  }

  /// Stops serving. Idempotent.
  void close() {
    store.close();
    loop.close();
  }
}
