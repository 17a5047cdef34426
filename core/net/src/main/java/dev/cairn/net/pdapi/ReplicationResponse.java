package dev.cairn.net.pdapi;

import com.fasterxml.jackson.databind.PropertyNamingStrategies.KebabCaseStrategy;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import dev.cairn.net.pdapi.PdJson.OmitNull;
import org.jspecify.annotations.Nullable;

/// The settings in `GET /config/replicate` on which callers decide. PD writes this response from
/// its configuration.
///
/// @param locationLabels separated by commas
/// @param leaderZone null from a PD that `RollingUpgrade` refuses
@JsonNaming(KebabCaseStrategy.class)
public record ReplicationResponse(
    int maxReplicas,
    String locationLabels,
    boolean strictlyMatchLabel,
    boolean enablePlacementRules,
    @OmitNull @Nullable String leaderZone) {
  public static final String ROUTE = "/config/replicate";
}
