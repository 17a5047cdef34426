package dev.cairn.pd.extension;

import dev.cairn.base.env.Env;
import dev.cairn.net.revocation.Revocations;
import dev.cairn.pd.api.tls.PdTls;
import dev.cairn.pd.config.PdConfig;
import dev.cairn.pd.metadata.member.Membership;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// What an extension may use for as long as the member runs.
///
/// @param env its loops are not watched, so a slow extension does not make PD unready
/// @param leaderPeerAddress the leader's peer port, or null unless another member is known to lead
/// @param currentTerm the components that the leader and its extensions have published
/// @param config as at startup; `PlacementDriver` has the current values of the online tables
/// @param version PD's version, `x.y.z`
/// @param onFatal receives failures that must stop PD
public record MemberContext(
    Env env,
    Membership membership,
    Supplier<@Nullable String> leaderPeerAddress,
    PdTls tls,
    Revocations revocations,
    PrometheusRegistry metrics,
    CurrentTerm currentTerm,
    PdConfig config,
    String version,
    Consumer<Throwable> onFatal) {}
