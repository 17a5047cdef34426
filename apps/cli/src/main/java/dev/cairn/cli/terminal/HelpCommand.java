package dev.cairn.cli.terminal;

import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/// `cairn help`. Unlike picocli's, it reaches subcommands at any depth.
@Command(name = "help", description = "Prints the help of a command, as in 'cairn help raw put'.")
public final class HelpCommand extends CliCommand {
  @SuppressWarnings("FieldCanBeFinal") // picocli sets it
  @Parameters(arity = "0..*", paramLabel = "COMMAND", description = "A command and subcommands.")
  private List<String> names = new ArrayList<>();

  @Override
  public Integer call() {
    var command = spec().root().commandLine();
    for (var name : names) {
      var next = command.getSubcommands().get(name);
      if (next == null) {
        throw new ParameterException(command, "unknown command '" + name + "'");
      }
      command = next;
    }
    command.usage(command.getOut());
    return Exit.OK;
  }
}
