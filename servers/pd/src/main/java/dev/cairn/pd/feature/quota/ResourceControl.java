package dev.cairn.pd.feature.quota;

import dev.cairn.base.env.Clock;
import dev.cairn.pd.service.etcd.BlockingEtcd;
import dev.cairn.pd.service.etcd.EtcdStore;

/// The state of the rate limits during one leader term.
record ResourceControl(BlockingEtcd etcd, TokenServer tokens, QuotaAllocator quotas) {
  static ResourceControl open(EtcdStore etcd, Clock clock) {
    return new ResourceControl(
        new BlockingEtcd(etcd),
        new TokenServer(clock, GroupUsage.open(etcd)),
        new QuotaAllocator(clock));
  }
}
