package dev.cairn.cli.server;

import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/// Makes a server's `--version` print that of the `cairn` command.
final class ServerVersion implements IVersionProvider {
  @SuppressWarnings("FieldCanBeFinal") // picocli sets it
  @Spec
  private CommandSpec spec = CommandSpec.create();

  ServerVersion() {}

  @Override
  public String[] getVersion() {
    return spec.root().version();
  }
}
