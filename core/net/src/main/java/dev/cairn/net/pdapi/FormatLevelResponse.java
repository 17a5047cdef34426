package dev.cairn.net.pdapi;

import dev.cairn.net.pdapi.PdJson.OmitNull;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// `GET /format-level`.
public record FormatLevelResponse(
    int active, int required, @OmitNull @Nullable Integer hold, List<Node> members) {
  /// A PD member or a store. Its levels are null until it has reported them.
  public record Node(
      String kind,
      long id,
      String name,
      @OmitNull @Nullable Integer supported,
      @OmitNull @Nullable Integer marked) {}
}
