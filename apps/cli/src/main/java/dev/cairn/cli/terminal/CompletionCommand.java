package dev.cairn.cli.terminal;

import picocli.AutoComplete;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `cairn completion`.
@Command(
    name = "completion",
    mixinStandardHelpOptions = true,
    description = "Prints a script that completes commands and flags in bash and zsh.",
    footer = {"", "Add this to ~/.bashrc or ~/.zshrc:", "  eval \"$(cairn completion)\""})
public final class CompletionCommand implements Runnable {
  enum Shell {
    BASH,
    ZSH
  }

  private final Console console;

  @SuppressWarnings("FieldCanBeFinal") // picocli sets it
  @Spec
  private CommandSpec spec = CommandSpec.create();

  @SuppressWarnings({"FieldCanBeFinal", "UnusedVariable"}) // picocli only validates it
  @Parameters(
      arity = "0..1",
      paramLabel = "SHELL",
      description = "bash or zsh. The script is the same for both.")
  private Shell shell = Shell.BASH;

  CompletionCommand(Console console) {
    this.console = console;
  }

  @Override
  public void run() {
    console.say(AutoComplete.bash(spec.root().name(), spec.root().commandLine()));
  }
}
