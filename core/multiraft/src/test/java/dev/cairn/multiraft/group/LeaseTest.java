package dev.cairn.multiraft.group;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class LeaseTest {
  private static final long LENGTH = 100;

  private final Lease lease = new Lease(LENGTH);

  @Test
  void aNewLeaseIsInvalid() {
    assertThat(lease.isValid(0)).isFalse();
    assertThat(lease.isValid(Long.MIN_VALUE)).isFalse();
    assertThat(lease.isValid(Long.MAX_VALUE)).isFalse();
  }

  /// A monotonic clock may start at any value and overflow.
  @ParameterizedTest
  @ValueSource(longs = {0, -1, -LENGTH, 5_000, Long.MAX_VALUE - 10, Long.MIN_VALUE + 10})
  void aLeaseIsValidForItsDurationFromTheSendTime(long sent) {
    lease.renew(sent);
    assertThat(lease.isValid(sent)).isTrue();
    assertThat(lease.isValid(sent + LENGTH - 1)).isTrue();
    assertThat(lease.isValid(sent + LENGTH)).isFalse();
    assertThat(lease.isValid(sent + LENGTH + 1)).isFalse();
  }

  @ParameterizedTest
  @ValueSource(longs = {0, Long.MAX_VALUE - 120})
  void anOlderRoundDoesNotShortenTheLease(long sent) {
    lease.renew(sent + 50);
    lease.renew(sent);
    assertThat(lease.isValid(sent + 50 + LENGTH - 1)).isTrue();
    lease.renew(sent + 60);
    assertThat(lease.isValid(sent + 60 + LENGTH - 1)).isTrue();
    assertThat(lease.isValid(sent + 60 + LENGTH)).isFalse();
  }

  @Test
  void aRevokedLeaseIsInvalidUntilANewRound() {
    lease.renew(1_000);
    lease.expire();
    assertThat(lease.isValid(1_000)).isFalse();
    assertThat(lease.isValid(0)).isFalse();
    lease.renew(2_000);
    assertThat(lease.isValid(2_050)).isTrue();
  }
}
