package dev.cairn.cli;

import dev.cairn.server.StoreServer;
import picocli.CommandLine.IVersionProvider;

/// Provides the output of `--version`.
final class VersionProvider implements IVersionProvider {
  VersionProvider() {}

  @Override
  public String[] getVersion() {
    var version = VersionProvider.class.getPackage().getImplementationVersion();
    return new String[] {
      "cairn " + (version == null ? "(not packaged)" : version),
      "compatible with TiKV " + StoreServer.REPORTED_VERSION,
      "Java " + Runtime.version()
    };
  }
}
