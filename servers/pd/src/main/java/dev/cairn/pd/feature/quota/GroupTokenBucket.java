package dev.cairn.pd.feature.quota;

import dev.cairn.base.rate.TokenBucket;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import kvproto.resource_manager.GrantedRUTokenBucket;
import kvproto.resource_manager.TokenLimitSettings;

/// The token bucket of one resource group. Not thread-safe.
///
/// Every grant is a loan that trickles into the client's own bucket over its next period, at its
/// [share][FairShares] of the fill rate. A client whose tokens came all at once would have no rate,
/// and would fail a request that costs more than it holds instead of letting it wait. Bursts come
/// from the clients' buckets, each of which has a part of the burst limit.
final class GroupTokenBucket {
  /// How many periods of tokens may be on loan. The second is for clients that join while others
  /// still have their earlier shares.
  private static final int LOAN_PERIODS_MAX = 2;

  /// Of its share, what a client gets even if no more can be lent.
  private static final double GRANT_MIN = 0.01;

  /// A client asks for a little more than it has used. If that is this near its rate, it is limited
  /// by the rate.
  private static final double SATURATED = 0.9;

  /// A client computes a request's whole wait from the rate that it has at that moment.
  private static final double SHARE_MIN = 0.3;

  private static final double HEADROOM = 1.25;
  private static final Duration CLIENT_EXPIRY = Duration.ofSeconds(12);
  private static final double NANOS_PER_SECOND = 1e9;

  private final FairShares shares = new FairShares(CLIENT_EXPIRY, SHARE_MIN);
  private final Map<Long, Loan> loans = new HashMap<>();
  private double fillRate;

  /// Its debt is the tokens on loan.
  private TokenBucket lender = new TokenBucket(0, 0);

  private record Loan(double rate, double seconds, long startNanos) {
    double secondsLeft(long nowNanos) {
      return seconds - (nowNanos - startNanos) / NANOS_PER_SECOND;
    }
  }

  /// @param wanted the tokens that the client expects to need in its next period
  GrantedRUTokenBucket grant(
      TokenLimitSettings limit, long client, double wanted, double periodSeconds, long nowNanos) {
    setFillRate((double) limit.getFillRate());
    double lent = -lender.balance(nowNanos);
    loans.values().removeIf(loan -> loan.secondsLeft(nowNanos) < -CLIENT_EXPIRY.toSeconds());
    var previous = loans.getOrDefault(client, new Loan(0, 0, nowNanos));
    double wantedRate = wanted / periodSeconds;
    double demand =
        wantedRate > SATURATED * previous.rate ? FairShares.UNBOUNDED : HEADROOM * wantedRate;
    double share = shares.update(client, demand, fillRate, nowNanos);
    // The client adds the rest of its previous loan to the new one.
    double rest = previous.rate * Math.max(0, previous.secondsLeft(nowNanos));
    double available =
        Math.max(
            LOAN_PERIODS_MAX * periodSeconds * fillRate - lent,
            GRANT_MIN * share * periodSeconds - rest);
    double tokens = Math.max(0, Math.min(share * periodSeconds - rest, available));
    double seconds = Math.max(periodSeconds, rest / share);
    lender.take(tokens, nowNanos);
    loans.put(client, new Loan((rest + tokens) / seconds, seconds, nowNanos));

    var granted = GrantedRUTokenBucket.newBuilder().setTrickleTimeMs(Math.round(seconds * 1000));
    granted
        .getGrantedTokensBuilder()
        .setTokens(tokens)
        .getSettingsBuilder()
        .setBurstLimit(
            (long)
                Math.ceil(limit.getBurstLimit() * Math.max(share / fillRate, 1.0 / loans.size())));
    return granted.build();
  }

  /// Loans at an earlier, higher rate would take too long to repay, so a new rate cancels them.
  private void setFillRate(double rate) {
    if (rate != fillRate) {
      fillRate = rate;
      lender = new TokenBucket(rate, 0);
    }
  }
}
