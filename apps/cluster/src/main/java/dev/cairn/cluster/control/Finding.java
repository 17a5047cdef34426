package dev.cairn.cluster.control;

import dev.cairn.cluster.plan.Server;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a person must know about a topology before it is applied.
///
/// @param server whose setting it concerns; null for the whole topology
/// @param setting the dotted key of that server's setting, or of the topology
public record Finding(Kind kind, @Nullable Server server, String setting, String text) {
  /// What a driver does with it.
  public enum Kind {
    /// No server may be changed.
    REFUSAL,
    /// The change deletes something, as the topology explicitly asks.
    DELETION
  }

  static Finding ofBackup(Kind kind, String text) {
    return new Finding(kind, null, "backup", text);
  }

  static Finding refusal(Server server, String setting, String text) {
    return new Finding(Kind.REFUSAL, server, setting, text);
  }

  /// The distinct texts of one kind.
  public static List<String> texts(List<Finding> findings, Kind kind) {
    return findings.stream()
        .filter(each -> each.kind == kind)
        .map(Finding::text)
        .distinct()
        .toList();
  }
}
