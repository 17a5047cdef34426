package dev.cairn.server.admission;

import java.util.List;
import kvproto.kvrpcpb.CommandPri;
import kvproto.kvrpcpb.Context;

/// How urgent a request is, by what its client says.
public enum RequestPriority {
  /// Statistics, index builds, exports and the like.
  BACKGROUND(1),
  LOW(4),
  NORMAL(32),
  HIGH(256);

  /// The priority of a resource group that sets none; the scale is 1 to 16.
  private static final long MEDIUM_GROUP = 8;

  /// TiDB ends a request's source with the type of its task.
  private static final List<String> BACKGROUND_SOURCES =
      List.of("_background", "_br", "_ddl", "_dumpling", "_import", "_lightning", "_stats");

  private final int weight;

  RequestPriority(int weight) {
    this.weight = weight;
  }

  /// Its share of a busy read pool, relative to the others.
  int weight() {
    return weight;
  }

  /// The request's own priority counts only if its resource group has the default.
  public static RequestPriority of(Context context) {
    if (context.getPriority() != CommandPri.High && isBackground(context.getRequestSource())) {
      return BACKGROUND;
    }
    long group = context.getResourceControlContext().getOverridePriority();
    if (group != 0 && group != MEDIUM_GROUP) {
      return group < MEDIUM_GROUP ? LOW : HIGH;
    }
    return switch (context.getPriority()) {
      case Low -> LOW;
      case High -> HIGH;
      case Normal, UNRECOGNIZED -> NORMAL;
    };
  }

  private static boolean isBackground(String source) {
    return !source.isEmpty() && BACKGROUND_SOURCES.stream().anyMatch(source::endsWith);
  }
}
