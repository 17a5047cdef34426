package dev.cairn.rpc.placement;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import kvproto.cairnpb.Definition;
import kvproto.cairnpb.DefinitionsGrpc;
import kvproto.cairnpb.DiscardHistoryRequest;
import kvproto.cairnpb.DiscardHistoryResponse;
import kvproto.cairnpb.GetDefinitionsRequest;
import kvproto.cairnpb.GetDefinitionsResponse;
import kvproto.cairnpb.PutDefinitionsRequest;
import kvproto.cairnpb.PutDefinitionsResponse;

/// The calls of `cairnpb.Definitions`.
public record DefinitionsClient(PdClient pd, PdRetries retries) {
  /// The kind of the definition whose value is the lowest id for a new keyspace. A cluster has it
  /// only if that does not follow from its keyspaces.
  public static final String KEYSPACE_ID_FLOOR = "keyspace id floor";

  /// The kind of the definitions whose ids are the hashes of revoked keys, and whose values are
  /// their names.
  public static final String REVOKED_KEY = "revoked key";

  public static Definition keyspaceIdFloor(int floor) {
    return Definition.newBuilder()
        .setKind(KEYSPACE_ID_FLOOR)
        .setId("cluster")
        .setValue(Integer.toString(floor))
        .build();
  }

  /// Keeps PD from assigning keyspace ids below `floor`. False if PD refuses.
  public CompletableFuture<Boolean> reserveKeyspaceIds(int floor) {
    return put(List.of(keyspaceIdFloor(floor)))
        .thenApply(response -> response.getRefusalsCount() == 0);
  }

  public CompletableFuture<GetDefinitionsResponse> get(ByteString knownDigest) {
    return pd.call(
        new PdCall<>(
            DefinitionsGrpc.getGetDefinitionsMethod(),
            header ->
                GetDefinitionsRequest.newBuilder()
                    .setHeader(header)
                    .setKnownDigest(knownDigest)
                    .build(),
            GetDefinitionsResponse::getHeader),
        retries);
  }

  public CompletableFuture<PutDefinitionsResponse> put(List<Definition> definitions) {
    return pd.call(
        new PdCall<>(
            DefinitionsGrpc.getPutDefinitionsMethod(),
            header ->
                PutDefinitionsRequest.newBuilder()
                    .setHeader(header)
                    .addAllDefinitions(definitions)
                    .build(),
            PutDefinitionsResponse::getHeader),
        retries);
  }

  public CompletableFuture<DiscardHistoryResponse> discardHistory(long beforeTs) {
    return pd.call(
        new PdCall<>(
            DefinitionsGrpc.getDiscardHistoryMethod(),
            header ->
                DiscardHistoryRequest.newBuilder().setHeader(header).setBeforeTs(beforeTs).build(),
            DiscardHistoryResponse::getHeader),
        retries);
  }
}
