package dev.cairn.gateway.source;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.gateway.storage.SourceStates;
import dev.cairn.net.json.Json;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;

/// What the next gateway process needs to continue a subscription.
///
/// @param serverRun see [OpcuaSession#serverRun]
/// @param token ties the stored position to this subscription
record OpcuaState(String serverRun, long subscriptionId, String token, List<Item> items) {
  private static final String NAME = "opcua";
  private static final String POSITION = "opcua-position";

  /// A monitored item.
  ///
  /// @param nodeId with the index that its namespace had
  /// @param intervalMillis as requested; `samplingMillis` and `queueSize` are as granted
  record Item(
      long handle,
      long itemId,
      OpcuaValues.Target target,
      String nodeId,
      long intervalMillis,
      double samplingMillis,
      long queueSize) {}

  static Optional<OpcuaState> read(SourceStates states) {
    var text = states.read(NAME).orElse("");
    try {
      return text.isEmpty()
          ? Optional.empty()
          : Optional.of(Json.MAPPER.readValue(text, OpcuaState.class));
    } catch (IOException e) {
      throw new CairnException(
          ErrorCode.REQUEST_FAILED,
          "the key v1/state/opcua is not a gateway's record; delete it, or use another prefix",
          e);
    }
  }

  void write(SourceStates states) {
    try {
      states.write(NAME, Json.MAPPER.writeValueAsString(this));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  OpcuaState with(List<Item> others) {
    return new OpcuaState(serverRun, subscriptionId, token, others);
  }

  /// The sequence number of the first notification that may not be stored.
  long readPosition(SourceStates states) {
    return states
        .read(POSITION)
        .filter(text -> text.startsWith(token))
        .map(text -> Long.parseLong(text.substring(token.length()).trim()))
        .orElse(1L);
  }

  void writePosition(SourceStates states, long position) {
    states.write(POSITION, token + " " + position);
  }
}
