package dev.cairn.cli.reference;

import dev.cairn.pd.extension.LeaderCore;
import dev.cairn.pd.extension.MemberContext;
import dev.cairn.pd.extension.PdExtension;
import dev.cairn.pd.extension.TermBuilder;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.function.Consumer;

/// A PD extension that passes the member's metric registry to a test, and does nothing else.
public final class PdRegistryProbe implements PdExtension.Provider, PdExtension {
  /// Receives the registry of each member that starts while this is bound.
  static final ScopedValue<Consumer<PrometheusRegistry>> RECEIVER = ScopedValue.newInstance();

  @Override
  public PdExtension open(MemberContext member) {
    RECEIVER.orElse(_ -> {}).accept(member.metrics());
    return this;
  }

  @Override
  public void startTerm(LeaderCore core, TermBuilder term) {}
}
