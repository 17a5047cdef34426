package dev.cairn.pd.feature.quota;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import kvproto.resource_manager.TokenLimitSettings;
import org.junit.jupiter.api.Test;

final class GroupTokenBucketTest {
  private final GroupTokenBucket bucket = new GroupTokenBucket();
  private long rate = 1000;
  private long nanos;

  /// Each client asks every four seconds. Returns the tokens per second that each got.
  private double[] run(int seconds, double... wantedPerSecond) {
    var limit = TokenLimitSettings.newBuilder().setFillRate(rate).setBurstLimit(rate).build();
    var got = new double[wantedPerSecond.length];
    for (int second = 0; second < seconds; second++) {
      nanos += 1_000_000_000;
      for (int client = second % 4; client < got.length; client += 4) {
        got[client] +=
            bucket
                    .grant(limit, client, 5 * wantedPerSecond[client], 5, nanos)
                    .getGrantedTokens()
                    .getTokens()
                / seconds;
      }
    }
    return got;
  }

  @Test
  void greedyClientsShareWhatAModestOneLeaves() {
    var got = run(1000, 1e4, 1e6, 80);
    assertThat(got[0]).isBetween(440.0, 460.0);
    assertThat(got[1]).isBetween(440.0, 460.0);
    assertThat(got[2]).isBetween(80.0, 105.0);
  }

  @Test
  void theShareOfAClientThatLeftGoesToTheOthers() {
    run(100, 1e4, 1e4);
    assertThat(run(400, 1e4)[0]).isBetween(970.0, 1010.0);
  }

  @Test
  void aLoweredRateHolds() {
    rate = 1_000_000;
    run(100, 1e7);
    rate = 10;
    assertThat(run(400, 1e7)[0]).isLessThan(11);
  }

  @Test
  void manyNewClientsCannotBorrowMuchMoreThanTwoPeriods() {
    var wanted = new double[200];
    Arrays.fill(wanted, 1e4);
    assertThat(4 * Arrays.stream(run(4, wanted)).sum()).isBetween(5_000.0, 14_000.0);
  }
}
