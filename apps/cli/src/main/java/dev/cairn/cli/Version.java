package dev.cairn.cli;

import dev.cairn.server.StoreServer;
import picocli.CommandLine.IVersionProvider;

/// Provides the output of `--version`.
final class Version implements IVersionProvider {
  Version() {}

  @Override
  public String[] getVersion() {
    var version = Version.class.getPackage().getImplementationVersion();
    return new String[] {
      "cairn " + (version == null ? "(not packaged)" : version),
      "compatible with TiKV " + StoreServer.REPORTED_VERSION,
      "Java " + Runtime.version()
    };
  }
}
