package dev.cairn.engine;

import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Whether the files of a data directory are encrypted. It is a suffix of `version` in the file
/// `CAIRN`, as in `version=2-encrypted`, because every earlier release refuses an unknown version.
public enum EncryptionState {
  PLAINTEXT(""),
  /// Any file may be in either form.
  CONVERTING("-partly-encrypted"),
  ENCRYPTED("-encrypted");

  private static final String VERSION = "version";

  private final String suffix;

  EncryptionState(String suffix) {
    this.suffix = suffix;
  }

  static EncryptionState of(Map<String, String> marker) {
    var version = marker.getOrDefault(VERSION, "");
    return Stream.of(CONVERTING, ENCRYPTED)
        .filter(state -> version.endsWith(state.suffix))
        .findFirst()
        .orElse(PLAINTEXT);
  }

  /// The lines of `marker` with this state in place of its own.
  Map<String, String> applyTo(Map<String, String> marker) {
    var lines = new TreeMap<>(marker);
    int old = of(marker).suffix.length();
    lines.computeIfPresent(
        VERSION, (_, version) -> version.substring(0, version.length() - old) + suffix);
    return lines;
  }
}
