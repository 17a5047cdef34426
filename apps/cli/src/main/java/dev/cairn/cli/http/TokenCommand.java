package dev.cairn.cli.http;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.cli.raw.ClusterFlags;
import dev.cairn.cli.terminal.CliCommand;
import dev.cairn.cli.terminal.CommandGroup;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.net.placement.AccessTokens;
import dev.cairn.tools.io.TextTable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `cairn token`.
@Command(
    name = "token",
    description = "Manages the tokens of the HTTP API.",
    subcommands = {
      TokenCommand.Create.class,
      TokenCommand.ListAll.class,
      TokenCommand.Revoke.class
    })
@SuppressWarnings("FieldCanBeFinal") // picocli sets them
public final class TokenCommand extends CommandGroup {
  private static final int SHOWN_ID_LENGTH = 16;

  private static String shorten(String id) {
    return id.substring(0, Math.min(id.length(), SHOWN_ID_LENGTH));
  }

  @Command(name = "create", description = "Prints a new token. It cannot be shown again.")
  static final class Create extends CliCommand {
    @Mixin private final ClusterFlags flags = new ClusterFlags();

    @Parameters(
        paramLabel = "NAME",
        description = "The name in the roles file whose data rights the token has.")
    private String name = "";

    @Override
    public Integer call() {
      if (!name.matches("\\P{Cc}{1,64}")) {
        throw new CairnException(
            ErrorCode.CONFIG_INVALID, "a name has 1 to 64 characters, and no control character");
      }
      try (var cluster = flags.connect(1)) {
        var token = new AccessTokens(cluster.pd()).create(name);
        say(token);
        note("its id is " + shorten(AccessTokens.id(token)));
        return Exit.OK;
      }
    }
  }

  @Command(name = "list", description = "Lists the ids and names of the tokens.")
  static final class ListAll extends CliCommand {
    @Mixin private final ClusterFlags flags = new ClusterFlags();

    @Override
    public Integer call() {
      try (var cluster = flags.connect(1)) {
        var table = new TextTable("ID", "NAME");
        new AccessTokens(cluster.pd()).find("").forEach((id, name) -> table.row(shorten(id), name));
        table.lines().forEach(this::say);
        return Exit.OK;
      }
    }
  }

  @Command(
      name = "revoke",
      description = "Deletes a token, and waits 5 s until no HTTP server accepts it.")
  static final class Revoke extends CliCommand {
    @Mixin private final ClusterFlags flags = new ClusterFlags();

    @Parameters(paramLabel = "ID", description = "As 'cairn token list' shows it.")
    private String id = "";

    @Override
    public Integer call() throws InterruptedException {
      try (var cluster = flags.connect(1)) {
        var tokens = new AccessTokens(cluster.pd());
        var found = tokens.find(id).keySet();
        if (id.length() < SHOWN_ID_LENGTH || found.size() != 1) {
          throw new CairnException(
              ErrorCode.REQUEST_FAILED, "no token has this id; see 'cairn token list'");
        }
        found.forEach(tokens::delete);
      }
      Thread.sleep(AccessTokens.CACHE_TIME);
      say("revoked " + id);
      return Exit.OK;
    }
  }
}
