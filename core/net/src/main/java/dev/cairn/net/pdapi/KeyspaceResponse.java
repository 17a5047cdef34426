package dev.cairn.net.pdapi;

import dev.cairn.net.pdapi.PdJson.MayBeAbsent;
import dev.cairn.net.pdapi.PdJson.OmitNull;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// `GET /pd/api/v2/keyspaces/{name}`, and the response to each change of a keyspace.
public record KeyspaceResponse(
    int id,
    String name,
    String state,
    long createdAt,
    long stateChangedAt,
    @MayBeAbsent Map<String, String> config) {
  public static final String ROUTE = "/pd/api/v2/keyspaces";

  /// A GET of [#ROUTE]. `nextId` is null from TiKV's PD.
  public record Page(
      List<KeyspaceResponse> keyspaces, String nextPageToken, @OmitNull @Nullable Integer nextId) {}
}
