package dev.cairn.client.internal.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import kvproto.kvrpcpb.RawGetRequest;
import kvproto.tikvpb.TikvGrpc;
import org.junit.jupiter.api.Test;

final class PendingRequestTest {
  private final PendingRequest<?, ?> request =
      new PendingRequest<>(TikvGrpc.getRawGetMethod(), RawGetRequest.getDefaultInstance(), 0, 0, 0);

  private long silenceAt(long millis) {
    var silence = Duration.ofMillis(millis);
    return request.silenceSinceSent(silence, silence.toNanos()).toMillis();
  }

  @Test
  void theSilenceOfASlowHandshakeDoesNotCountAgainstARequestThatIsSentAfterIt() {
    assertThat(silenceAt(1_200)).isZero();
    request.isSent = true;
    assertThat(silenceAt(1_300)).isEqualTo(100);
  }

  @Test
  void allSilenceCountsAgainstARequestThatWasSentBefore() {
    request.isSent = true;
    assertThat(silenceAt(1_300)).isEqualTo(1_300);
  }
}
