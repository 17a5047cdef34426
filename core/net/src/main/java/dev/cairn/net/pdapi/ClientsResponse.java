package dev.cairn.net.pdapi;

import com.fasterxml.jackson.databind.PropertyNamingStrategies.LowerCamelCaseStrategy;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import dev.cairn.net.pdapi.PdJson.MayBeAbsent;
import java.util.List;

/// What commands read of `GET /dashboard/api/clients`. Times are Unix milliseconds.
///
/// @param unreported the stores whose clients and locks are missing
public record ClientsResponse(
    List<Lock> locks,
    List<Contended> contended,
    List<Deadlock> deadlocks,
    List<Load> load,
    List<String> blocked,
    List<String> unreported) {
  public static final String ROUTE = "/dashboard/api/clients";

  public record Key(String text, boolean truncated) {}

  @JsonNaming(LowerCamelCaseStrategy.class)
  public record Lock(
      String transaction,
      String client,
      long ageMillis,
      @MayBeAbsent String keyspace,
      Key key,
      int waiters,
      List<String> waitingClients,
      long blockingMillis) {}

  public record Contended(
      @MayBeAbsent String keyspace, Key key, long count, long time, List<String> clients) {}

  @JsonNaming(LowerCamelCaseStrategy.class)
  public record Deadlock(
      long time,
      @MayBeAbsent String keyspace,
      Key key,
      String transaction,
      String client,
      String holder,
      String holderClient) {}

  /// Per second, over all stores.
  @JsonNaming(LowerCamelCaseStrategy.class)
  public record Load(
      String client, double requests, double bytes, double scannedKeys, double rejections) {}
}
