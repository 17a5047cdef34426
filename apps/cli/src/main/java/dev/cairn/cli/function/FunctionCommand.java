package dev.cairn.cli.function;

import dev.cairn.cli.terminal.CommandGroup;
import picocli.CommandLine.Command;

/// `cairn function`.
@Command(
    name = "function",
    description = "Deploys and calls functions that run in the stores.",
    footer = {
      "",
      "Examples:",
      "  cairn function call add visits 1",
      "  cairn function deploy pop pop.wat",
      "  cairn function call --prefix pop queue/"
    },
    subcommands = {
      DeployFunctionCommand.class,
      ListFunctionsCommand.class,
      CallFunctionCommand.class,
      DeleteFunctionCommand.class
    })
public final class FunctionCommand extends CommandGroup {}
