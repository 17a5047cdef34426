package dev.cairn.pd.service.etcd;

import com.google.protobuf.ByteString;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import kvproto.etcdserverpb.RangeRequest;
import kvproto.etcdserverpb.RangeRequest.SortOrder;
import kvproto.etcdserverpb.RangeRequest.SortTarget;
import kvproto.etcdserverpb.RangeResponse;
import kvproto.mvccpb.KeyValue;

/// Evaluates a range request: filters, then sorts, then applies the limit.
final class RangeEvaluator {
  private RangeEvaluator() {}

  static RangeResponse.Builder evaluate(RangeRequest request, RevisionedMap map) {
    long revision = request.getRevision() > 0 ? request.getRevision() : map.revision();
    var found = map.range(RevisionedMap.rangeOf(request.getKey(), request.getRangeEnd()), revision);
    var response = RangeResponse.newBuilder().setCount(found.size());
    if (request.getCountOnly()) {
      return response;
    }
    if (limitsBeforeSorting(request) && found.size() > request.getLimit() + 1) {
      found = found.subList(0, (int) request.getLimit() + 1);
    }
    found.removeIf(pair -> !matchesFilters(pair, request));
    sort(found, request);
    if (request.getLimit() > 0 && found.size() > request.getLimit()) {
      found = found.subList(0, (int) request.getLimit());
      response.setMore(true);
    }
    for (KeyValue pair : found) {
      response.addKvs(request.getKeysOnly() ? pair.toBuilder().clearValue().build() : pair);
    }
    return response;
  }

  /// As in etcd, with a sort target but no sort order, only the first keys are sorted.
  private static boolean limitsBeforeSorting(RangeRequest request) {
    return request.getLimit() > 0
        && request.getSortOrder() == SortOrder.NONE
        && request.getMinModRevision() == 0
        && request.getMaxModRevision() == 0
        && request.getMinCreateRevision() == 0
        && request.getMaxCreateRevision() == 0;
  }

  private static boolean matchesFilters(KeyValue pair, RangeRequest request) {
    return within(pair.getModRevision(), request.getMinModRevision(), request.getMaxModRevision())
        && within(
            pair.getCreateRevision(),
            request.getMinCreateRevision(),
            request.getMaxCreateRevision());
  }

  private static boolean within(long revision, long min, long max) {
    return (min == 0 || revision >= min) && (max == 0 || revision <= max);
  }

  /// Ties stay in ascending key order in both sort directions.
  private static void sort(List<KeyValue> pairs, RangeRequest request) {
    var order = request.getSortOrder();
    if (order == SortOrder.NONE && request.getSortTarget() == SortTarget.KEY) {
      return;
    }
    var comparator = comparator(request.getSortTarget());
    pairs.sort(order == SortOrder.DESCEND ? comparator.reversed() : comparator);
  }

  private static Comparator<KeyValue> comparator(SortTarget target) {
    return switch (target) {
      case KEY, UNRECOGNIZED -> bytewise(KeyValue::getKey);
      case VERSION -> Comparator.comparingLong(KeyValue::getVersion);
      case CREATE -> Comparator.comparingLong(KeyValue::getCreateRevision);
      case MOD -> Comparator.comparingLong(KeyValue::getModRevision);
      case VALUE -> bytewise(KeyValue::getValue);
    };
  }

  private static Comparator<KeyValue> bytewise(Function<KeyValue, ByteString> bytes) {
    return Comparator.comparing(bytes, ByteString.unsignedLexicographicalComparator());
  }
}
