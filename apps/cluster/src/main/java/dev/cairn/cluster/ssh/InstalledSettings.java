package dev.cairn.cluster.ssh;

import java.util.List;
import java.util.stream.Collectors;

/// What `control.sh` reports about the settings of a server. Both texts are empty until it has
/// data.
///
/// @param config its configuration file
/// @param onlineChanges a store's file `SETTINGS`
record InstalledSettings(String config, String onlineChanges) {
  static final InstalledSettings NONE = new InstalledSettings("", "");

  /// Finds the server's lines in the output of `inspect`.
  static InstalledSettings find(String server, List<String> lines) {
    return new InstalledSettings(
        text("config\t" + server + "\t", lines), text("online\t" + server + "\t", lines));
  }

  private static String text(String prefix, List<String> lines) {
    return lines.stream()
        .filter(line -> line.startsWith(prefix))
        .map(line -> line.substring(prefix.length()))
        .collect(Collectors.joining("\n"));
  }
}
