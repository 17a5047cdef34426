package dev.cairn.gateway.storage;

import dev.cairn.gateway.mapping.Decoded;
import dev.cairn.gateway.mapping.DeviceMessage;
import dev.cairn.gateway.mapping.Reading;
import java.util.List;

/// What the writer stores for one message.
public sealed interface Content {

  Content NONE = new None();

  int valueCount();

  /// A message that cannot be refused. The original is kept unless all of it enters the history.
  record Mapped(DeviceMessage original, Decoded decoded) implements Content {
    @Override
    public int valueCount() {
      var reading = decoded.reading();
      return reading == null ? 0 : reading.values().size();
    }
  }

  /// The converted part of an OTLP export.
  ///
  /// @param history the values of `points`
  /// @param rejections the writer adds to them before it acknowledges the message
  record Points(List<DataPoint> points, List<Reading> history, Rejections rejections)
      implements Content {
    @Override
    public int valueCount() {
      return points.stream().mapToInt(point -> Math.max(1, point.values().size())).sum();
    }
  }

  /// Nothing to store; the message only takes its turn to be acknowledged.
  record None() implements Content {
    @Override
    public int valueCount() {
      return 0;
    }
  }
}
