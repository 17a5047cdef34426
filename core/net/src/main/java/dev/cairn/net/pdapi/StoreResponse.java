package dev.cairn.net.pdapi;

import com.fasterxml.jackson.annotation.JsonProperty;
import dev.cairn.net.pdapi.PdJson.MayBeAbsent;
import dev.cairn.net.pdapi.PdJson.OmitEmpty;
import java.util.List;

/// `GET /store/{id}`.
public record StoreResponse(Meta store, Status status) {
  /// `GET /stores`, and the other lists of stores.
  public record Listing(int count, List<StoreResponse> stores) {}

  /// A value of `GET /stores/limit`, whose keys are store ids. In peers per minute.
  public record Limit(
      @JsonProperty("add-peer") Number addPeer, @JsonProperty("remove-peer") Number removePeer) {}

  public record Label(String key, String value) {}

  /// What the store has registered, and its state.
  public record Meta(
      long id,
      String address,
      @OmitEmpty int state,
      @OmitEmpty List<Label> labels,
      @MayBeAbsent String version,
      @OmitEmpty String peerAddress,
      @OmitEmpty String statusAddress,
      @OmitEmpty String gitHash,
      @MayBeAbsent long startTimestamp,
      @OmitEmpty String deployPath,
      @MayBeAbsent long lastHeartbeat,
      @OmitEmpty boolean physicallyDestroyed,
      @MayBeAbsent int nodeState,
      String stateName) {
    public boolean isTombstone() {
      return stateName.equals("Tombstone");
    }

    public boolean hasLabel(String key, String value) {
      return labels.contains(new Label(key, value));
    }
  }

  /// The store's load and problems.
  public record Status(
      String capacity,
      String available,
      String usedSize,
      int leaderCount,
      Number leaderWeight,
      Number leaderScore,
      long leaderSize,
      int regionCount,
      Number regionWeight,
      Number regionScore,
      long regionSize,
      @OmitEmpty int learnerCount,
      @OmitEmpty int pendingPeerCount,
      @OmitEmpty String health,
      @OmitEmpty List<String> healthReasons,
      @OmitEmpty String leadersDelayed,
      @OmitEmpty String repair,
      @OmitEmpty String formatMismatch,
      @OmitEmpty String removalBlocked,
      @OmitEmpty long slowScore,
      @OmitEmpty long sendingSnapCount,
      @OmitEmpty long receivingSnapCount,
      @OmitEmpty boolean isBusy,
      @OmitEmpty String startTs,
      @OmitEmpty String lastHeartbeatTs,
      @OmitEmpty String uptime) {}
}
