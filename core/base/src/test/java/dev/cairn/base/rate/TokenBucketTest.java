package dev.cairn.base.rate;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class TokenBucketTest {
  private static final long SECOND = 1_000_000_000L;

  private final TokenBucket bucket = new TokenBucket(10, 30);

  @Test
  void startsFullAndRefillsUpToItsCapacity() {
    assertThat(bucket.balance(0)).isEqualTo(30);
    bucket.take(30, 0);
    assertThat(bucket.isInDebt(0)).isFalse();
    assertThat(bucket.balance(SECOND)).isEqualTo(10);
    assertThat(bucket.balance(60 * SECOND)).isEqualTo(30);
  }

  @Test
  void aDebtIsPaidAtTheRate() {
    bucket.take(50, 0);
    assertThat(bucket.isInDebt(0)).isTrue();
    assertThat(bucket.debtNanos(0)).isEqualTo(2 * SECOND);
    assertThat(bucket.debtNanos(SECOND)).isEqualTo(SECOND);
    assertThat(bucket.debtNanos(3 * SECOND)).isZero();
  }

  @Test
  void aNewRateAndCapacityApplyOnlyToLaterTime() {
    bucket.take(30, 0);
    bucket.setRate(100, 500, 4 * SECOND);
    assertThat(bucket.balance(4 * SECOND)).isEqualTo(30);
    assertThat(bucket.balance(5 * SECOND)).isEqualTo(130);
    bucket.setRate(1, 5, 5 * SECOND);
    assertThat(bucket.balance(5 * SECOND)).isEqualTo(5);
  }

  @Test
  void aCapacityAloneAlsoAppliesToTheTimeSinceThePreviousCall() {
    bucket.take(30, 0);
    bucket.setCapacity(500);
    assertThat(bucket.balance(4 * SECOND)).isEqualTo(40);
  }

  @Test
  void tokensThatAreGivenBackDoNotExceedTheCapacity() {
    bucket.take(20, 0);
    bucket.giveBack(5);
    assertThat(bucket.balance(0)).isEqualTo(15);
    bucket.giveBack(100);
    assertThat(bucket.balance(0)).isEqualTo(30);
  }

  @Test
  void aDebtCanBeLimited() {
    bucket.limitDebt(5);
    assertThat(bucket.balance(0)).isEqualTo(30);
    bucket.take(100, 0);
    bucket.limitDebt(5);
    assertThat(bucket.balance(0)).isEqualTo(-5);
  }

  @Test
  void anEarlierTimeNeitherAddsNorRemovesTokens() {
    bucket.take(30, SECOND);
    assertThat(bucket.balance(0)).isZero();
    assertThat(bucket.balance(2 * SECOND)).isEqualTo(10);
  }

  @Test
  void timeMayBeNegative() {
    bucket.take(30, -5 * SECOND);
    assertThat(bucket.balance(-4 * SECOND)).isEqualTo(10);
  }

  @Test
  void aBucketOfTimeStartsEmptyAndSavesOnlyItsBurst() {
    var time = TokenBucket.ofTime(50, 1000);
    assertThat(time.balance(1020)).isEqualTo(20);
    time.take(123_456_839, SECOND);
    assertThat(time.debtNanos(SECOND)).isEqualTo(123_456_789);
    assertThat(TokenBucket.ofTime().balance(SECOND)).isZero();
  }
}
