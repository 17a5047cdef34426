package dev.cairn.pd.feature.quota;

import com.google.protobuf.ByteString;
import dev.cairn.base.env.Clock;
import dev.cairn.pd.service.etcd.BlockingEtcd;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import kvproto.etcdserverpb.RangeRequest;
import kvproto.mvccpb.KeyValue;
import kvproto.resource_manager.GrantedRUTokenBucket;
import kvproto.resource_manager.TokenBucket;
import kvproto.resource_manager.TokenBucketRequest;
import kvproto.resource_manager.TokenBucketsRequest;
import kvproto.resource_manager.TokenBucketsResponse;
import kvproto.resource_manager.TokenLimitSettings;

/// Answers clients' requests for tokens during one leader term. Thread-safe.
final class TokenServer {
  private static final long PERIOD_MILLIS_MIN = 1_000;
  private static final long PERIOD_MILLIS_MAX = 10_000;

  private final Clock clock;
  private final GroupUsage usage;
  private final Map<String, GroupTokenBucket> buckets = new HashMap<>();

  TokenServer(Clock clock, GroupUsage usage) {
    this.clock = clock;
    this.usage = usage;
  }

  GroupUsage usage() {
    return usage;
  }

  /// The etcd keys that [#acquire] needs.
  static RangeRequest keysOf(TokenBucketsRequest requests) {
    var keys = new TreeSet<>(ByteString.unsignedLexicographicalComparator());
    requests.getRequestsList().forEach(request -> keys.add(ByteString.copyFromUtf8(key(request))));
    return keys.isEmpty()
        ? BlockingEtcd.under(ResourceGroups.DIRECTORY)
        : RangeRequest.newBuilder()
            .setKey(keys.first())
            .setRangeEnd(keys.last().concat(ByteString.copyFrom(new byte[1])))
            .build();
  }

  /// A group that does not exist gets no response, as upstream.
  synchronized TokenBucketsResponse acquire(TokenBucketsRequest requests, List<KeyValue> stored) {
    var groups = ResourceGroups.decode(stored);
    var responses = TokenBucketsResponse.newBuilder();
    for (var request : requests.getRequestsList()) {
      var name = request.getResourceGroupName();
      if (groups.containsKey(key(request)) || name.equals(ResourceGroups.DEFAULT_NAME)) {
        usage.add(key(request), request.getConsumptionSinceLastRequest());
        var response = responses.addResponsesBuilder().setResourceGroupName(name);
        if (request.hasKeyspaceId()) {
          response.setKeyspaceId(request.getKeyspaceId());
        }
        var limit =
            ResourceGroups.limit(groups.getOrDefault(key(request), ResourceGroups.defaultGroup()));
        for (var item : request.getRuItems().getRequestRUList()) {
          response.addGrantedRUTokens(
              grant(requests, key(request), limit, item.getValue() > 0 ? item.getValue() : 0));
        }
      }
    }
    return responses.build();
  }

  private GrantedRUTokenBucket grant(
      TokenBucketsRequest from, String key, TokenLimitSettings limit, double wanted) {
    if (ResourceGroups.isUnlimited(limit)) {
      buckets.remove(key);
      return GrantedRUTokenBucket.newBuilder()
          .setGrantedTokens(
              TokenBucket.newBuilder().setSettings(ResourceGroups.UNLIMITED).setTokens(wanted))
          .build();
    }
    double period =
        Math.clamp(from.getTargetRequestPeriodMs(), PERIOD_MILLIS_MIN, PERIOD_MILLIS_MAX) / 1000.0;
    return buckets
        .computeIfAbsent(key, _ -> new GroupTokenBucket())
        .grant(limit, from.getClientUniqueId(), wanted, period, clock.monotonicNanos());
  }

  /// Drops the state of a deleted group.
  synchronized void remove(String key) {
    buckets.remove(key);
    usage.remove(key);
  }

  private static String key(TokenBucketRequest request) {
    return ResourceGroups.key(request.getKeyspaceId(), request.getResourceGroupName());
  }
}
