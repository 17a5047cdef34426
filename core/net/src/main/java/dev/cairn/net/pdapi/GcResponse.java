package dev.cairn.net.pdapi;

import dev.cairn.net.pdapi.PdJson.OmitEmpty;
import java.math.BigInteger;
import java.util.List;

/// `GET /gc`. Timestamps are unsigned 64-bit numbers.
public record GcResponse(long gcLifeTimeSeconds, List<Scope> scopes, List<Barrier> globalBarriers) {
  /// `keyspace` is empty for the cluster scope.
  public record Scope(
      String scope,
      @OmitEmpty String keyspace,
      String owner,
      BigInteger txnSafePoint,
      BigInteger gcSafePoint,
      List<Barrier> barriers) {}

  public record Barrier(String id, BigInteger timestamp, long ttlSeconds) {}

  /// `POST /gc/remove-barrier`.
  public record Removed(String id, String scope) {}
}
