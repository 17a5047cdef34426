package dev.cairn.gateway.source;

import com.google.common.base.Ascii;
import dev.cairn.gateway.config.GatewayConfig;
import dev.cairn.gateway.mapping.Decoded;
import dev.cairn.gateway.mapping.DeviceMessage;
import dev.cairn.gateway.mapping.Mapping;
import dev.cairn.gateway.mapping.Problem;
import dev.cairn.gateway.mapping.Reading;
import dev.cairn.gateway.storage.Content;
import dev.cairn.net.json.Json;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.eclipse.milo.opcua.stack.core.types.builtin.DataValue;
import org.eclipse.milo.opcua.stack.core.types.builtin.DateTime;
import org.jspecify.annotations.Nullable;

/// Turns OPC UA values into messages, and those into readings. Immutable.
public final class OpcuaValues {
  private static final int TEXT_LENGTH_MAX = 64 << 10;

  private final Map<Target, Mapping.Node> byTarget = new HashMap<>();
  private final Map<String, Mapping.Node> byId = new HashMap<>();
  private final boolean usesArrival;

  /// A node, and the value of a device that it is mapped to.
  record Target(String id, String device, String name) {
    static Target of(Mapping.Node node) {
      return new Target(node.id(), node.device(), node.series().name());
    }
  }

  /// A message's payload, as JSON. A missing time is empty.
  record Payload(
      String device,
      String name,
      String value,
      boolean numeric,
      long status,
      String serverTime,
      String sourceTime) {}

  public OpcuaValues(GatewayConfig.Opcua config, List<Mapping.Node> nodes) {
    usesArrival = config.time() == GatewayConfig.Opcua.Time.ARRIVAL;
    for (var node : nodes) {
      byTarget.put(Target.of(node), node);
      byId.putIfAbsent(node.id(), node);
    }
  }

  Content content(Target target, DataValue value, Instant arrival) {
    // NaN unless the quality is good, so that a failed sensor does not keep its last value.
    Object content =
        switch (value.statusCode().isGood() ? value.value().value() : null) {
          case null -> Double.NaN;
          case Boolean flag -> flag ? 1 : 0;
          case Object[] array -> Arrays.deepToString(array);
          case Object other -> other;
        };
    var payload =
        new Payload(
            target.device,
            target.name,
            Ascii.truncate(content.toString(), TEXT_LENGTH_MAX, "..."),
            content instanceof Number,
            value.statusCode().value(),
            text(value.serverTime()),
            text(value.sourceTime()));
    try {
      var message =
          new DeviceMessage(target.id, Json.MAPPER.writeValueAsBytes(payload), arrival, false);
      return new Content.Mapped(message, decode(target.id, payload, arrival));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String text(@Nullable DateTime time) {
    return time == null || time.getJavaTime() <= 0 ? "" : time.getJavaInstant().toString();
  }

  /// Decodes a kept message again.
  public Decoded decode(DeviceMessage message) {
    try {
      return decode(
          message.topic(),
          Json.MAPPER.readValue(message.payload(), Payload.class),
          message.arrival());
    } catch (IOException e) {
      return Decoded.failed(Problem.Reason.UNDECODABLE, "not an OPC UA value: " + e.getMessage());
    }
  }

  private Decoded decode(String id, Payload payload, Instant arrival) {
    var node = byTarget.get(new Target(id, payload.device, payload.name));
    node = node == null ? byId.get(id) : node;
    if (node == null) {
      return Decoded.failed(Problem.Reason.UNMAPPED, "the mapping does not have this node");
    }
    if (!payload.numeric) {
      return Decoded.failed(
          Problem.Reason.UNDECODABLE, "the value is neither a number nor a Boolean");
    }
    // The source's time is that of the last change, so a value that returns after a fault would
    // seem older than the fault.
    var given = payload.serverTime.isEmpty() ? payload.sourceTime : payload.serverTime;
    var time = usesArrival || given.isEmpty() ? arrival : Instant.parse(given);
    try {
      var value = new Reading.Value(node.series(), Double.parseDouble(payload.value));
      return Decoded.of(Reading.of(node.device(), Reading.toNanos(time), List.of(value)))
          .rejectFuture(arrival);
    } catch (IllegalArgumentException e) {
      return Decoded.failed(Problem.Reason.UNDECODABLE, String.valueOf(e.getMessage()));
    }
  }
}
