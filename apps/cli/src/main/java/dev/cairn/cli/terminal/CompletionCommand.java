package dev.cairn.cli.terminal;

import picocli.AutoComplete;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `cairn completion`.
@Command(
    name = "completion",
    description = "Prints a script that completes commands and flags in bash and zsh.",
    footer = {"", "Add this to ~/.bashrc or ~/.zshrc:", "  eval \"$(cairn completion)\""})
public final class CompletionCommand extends CliCommand {
  enum Shell {
    BASH,
    ZSH
  }

  @SuppressWarnings({"FieldCanBeFinal", "UnusedVariable"}) // picocli only validates it
  @Parameters(
      arity = "0..1",
      paramLabel = "SHELL",
      description = "bash or zsh. The script is the same for both.")
  private Shell shell = Shell.BASH;

  @Override
  public Integer call() {
    say(AutoComplete.bash(spec().root().name(), spec().root().commandLine()));
    return Exit.OK;
  }
}
