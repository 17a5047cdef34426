package dev.cairn.net.pdapi;

import com.fasterxml.jackson.databind.PropertyNamingStrategies.KebabCaseStrategy;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import dev.cairn.net.pdapi.PdJson.MayBeAbsent;
import java.util.List;
import java.util.Map;

/// `GET /hotspot/regions/write` and `read`, by store id. Rates are per second.
public record HotRegionsResponse(Map<Long, Store> asPeer, Map<Long, Store> asLeader) {
  public record Store(
      double storeBytes,
      double storeKeys,
      long storeQuery,
      double totalFlowBytes,
      double totalFlowKeys,
      long totalFlowQuery,
      int regionsCount,
      @MayBeAbsent List<Peer> statistics) {}

  public record Peer(
      long storeId,
      List<Long> stores,
      boolean isLeader,
      boolean isLearner,
      long regionId,
      long hotDegree,
      double flowBytes,
      double flowKeys,
      long flowQuery,
      int antiCount,
      @MayBeAbsent String lastUpdateTime) {}

  /// `GET /hotspot/stores`.
  @JsonNaming(KebabCaseStrategy.class)
  public record Rates(
      @MayBeAbsent Map<Long, Double> bytesWriteRate,
      @MayBeAbsent Map<Long, Double> keysWriteRate,
      @MayBeAbsent Map<Long, Double> bytesReadRate,
      @MayBeAbsent Map<Long, Double> keysReadRate) {}
}
