package dev.cairn.cli.raw;

import static java.util.stream.Collectors.joining;

import dev.cairn.cli.terminal.CliCommand;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.rpc.channel.HostPort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `cairn context`.
@Command(
    name = "context",
    description = {
      "Saves PD's addresses and the TLS files for commands without --pd, or shows them.",
      "",
      "They are kept in ~/.config/cairn/context, or in the file that CAIRN_CONTEXT names. Servers, drill, bench pd, replicate and pd-recover ignore them.",
      ""
    })
public final class ContextCommand extends CliCommand {
  @Mixin private final ClusterFlags flags = new ClusterFlags();

  @Option(names = "--clear", description = "Forget the saved flags.")
  private boolean clear;

  @Override
  public Integer call() throws IOException {
    if (clear) {
      Files.deleteIfExists(SavedContext.file());
    }
    var given = flags.given();
    var values = given.containsKey("pd") ? new Properties() : SavedContext.read();
    if (!given.isEmpty()) {
      flags.pd().forEach(address -> HostPort.parseTarget(address, "--pd"));
      flags.tls().close();
      given.forEach((name, value) ->
          values.setProperty(
              name, name.equals("pd") ? value : Path.of(value).toAbsolutePath().toString()));
      SavedContext.write(values);
    }
    say(
        values.isEmpty()
            ? "no context is saved"
            : values.stringPropertyNames().stream()
                .sorted()
                .map(name -> "--" + name + " " + values.getProperty(name))
                .collect(joining("\n")));
    return Exit.OK;
  }
}
