package dev.cairn.it.cluster;

import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.cairn.client.CairnClient;
import dev.cairn.client.CairnClientBuilder;
import dev.cairn.client.error.UnavailableException;
import java.time.Duration;

/// Cairn's own client, with timeouts that suit a busy machine.
public final class CairnClients {
  private static final Duration SHORT_CONNECT = Duration.ofSeconds(2);
  private static final Duration LONG_CONNECT = Duration.ofSeconds(20);

  private CairnClients() {}

  /// A builder whose writes do not end as undetermined because of a pause. Not for tests that stall
  /// a store.
  public static CairnClientBuilder patient(String pdAddresses) {
    return CairnClient.builder(pdAddresses)
        .timeout(RealCluster.DEADLINE)
        .requestTimeout(RealCluster.DEADLINE)
        .connectTimeout(RealCluster.DEADLINE);
  }

  /// The error of a client that cannot connect. Connecting lasts until its timeout, so a long one
  /// is used only if no attempt has found the cause within a short one.
  public static UnavailableException connectFailure(CairnClientBuilder builder) {
    var failure = connectFailure(builder, SHORT_CONNECT);
    return String.valueOf(failure.getMessage()).contains("in time: no response")
        ? connectFailure(builder, LONG_CONNECT)
        : failure;
  }

  private static UnavailableException connectFailure(CairnClientBuilder builder, Duration timeout) {
    return assertThatExceptionOfType(UnavailableException.class)
        .isThrownBy(builder.connectTimeout(timeout)::connect)
        .actual();
  }
}
