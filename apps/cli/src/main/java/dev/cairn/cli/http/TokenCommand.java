package dev.cairn.cli.http;

import static dev.cairn.base.error.InvalidInput.requireValid;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.cli.raw.ClusterFlags;
import dev.cairn.cli.raw.RawCommand;
import dev.cairn.cli.terminal.CliCommand;
import dev.cairn.cli.terminal.CommandGroup;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.net.access.CertificateNames;
import dev.cairn.rpc.placement.AccessToken;
import dev.cairn.rpc.placement.AccessToken.Creation;
import dev.cairn.rpc.placement.AccessTokens;
import dev.cairn.rpc.tls.KeyHashes;
import java.time.Duration;
import java.time.Instant;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `cairn token`.
@Command(
    name = "token",
    description = "Manages the tokens of the HTTP API.",
    subcommands = {
      TokenCommand.Create.class,
      TokenCommand.ListAll.class,
      TokenCommand.Revoke.class,
      TokenCommand.Enable.class
    })
@SuppressWarnings("FieldCanBeFinal") // picocli sets them
public final class TokenCommand extends CommandGroup {

  @Command(name = "create", description = "Prints a new token. It cannot be shown again.")
  static final class Create extends CliCommand {
    @Mixin private final ClusterFlags flags = new ClusterFlags();

    @Parameters(
        paramLabel = "NAME",
        description = "The name in the roles file whose data rights the token has.")
    private String name = "";

    @Option(
        names = "--ttl",
        paramLabel = "DURATION",
        converter = RawCommand.SecondsConverter.class,
        description = "The token expires after this time, such as 90d. Default: never.")
    private @Nullable Duration ttl;

    @Override
    public Integer call() {
      requireValid(
          name.matches("\\P{Cc}{1,64}"), "a name has 1 to 64 characters, and no control character");
      if (ttl != null && ttl.toSeconds() < 1) {
        throw new CairnException(
            ErrorCode.CONFIG_INVALID,
            "--ttl must be at least 1s; leave it out for a token that never expires");
      }
      try (var cluster = flags.connect(1)) {
        var tokens = new AccessTokens(cluster.pd());
        var now = tokens.now();
        var expires = ttl == null ? null : now.plus(ttl);
        var token = tokens.create(name, expires, creation(now));
        say(token);
        note("its id is " + AccessToken.shorten(AccessTokens.id(token)));
        if (expires != null) {
          note("it expires at " + TokenTable.format(expires));
        }
        return Exit.OK;
      }
    }

    private Creation creation(Instant now) {
      try (var tls = flags.tls()) {
        if (!tls.isOn() || tls.credentials().chain().isEmpty()) {
          return new Creation(now, "", "");
        }
        var own = tls.credentials().chain().getFirst();
        return new Creation(now, CertificateNames.commonName(own), KeyHashes.of(own));
      }
    }
  }

  @Command(name = "list", description = "Lists the tokens with their expiry and creator.")
  static final class ListAll extends CliCommand {
    @Mixin private final ClusterFlags flags = new ClusterFlags();

    @Option(names = "--disabled", description = "List those that a recovery of PD has disabled.")
    private boolean disabled;

    @Override
    public Integer call() {
      try (var cluster = flags.connect(1)) {
        var tokens = new AccessTokens(cluster.pd());
        var inactive = tokens.findDisabled("");
        TokenTable.lines(tokens, disabled ? inactive : tokens.find("")).forEach(this::say);
        if (!disabled && !inactive.isEmpty()) {
          note("Tokens disabled by a recovery of PD: " + inactive.size() + "; see --disabled");
        }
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
        var found =
            Stream.concat(tokens.find(id).stream(), tokens.findDisabled(id).stream()).toList();
        if (id.length() < AccessToken.SHORT_ID_LENGTH || found.isEmpty()) {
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

  @Command(
      name = "enable",
      description =
          "Enables a token that a recovery of PD has disabled, and waits 5 s until every HTTP server accepts it.")
  static final class Enable extends CliCommand {
    @Mixin private final ClusterFlags flags = new ClusterFlags();

    @Parameters(paramLabel = "ID", description = "As 'cairn token list --disabled' shows it.")
    private String id = "";

    @Override
    public Integer call() throws InterruptedException {
      try (var cluster = flags.connect(1)) {
        var tokens = new AccessTokens(cluster.pd());
        var found = tokens.findDisabled(id);
        if (id.length() < AccessToken.SHORT_ID_LENGTH || found.isEmpty()) {
          throw new CairnException(
              ErrorCode.REQUEST_FAILED,
              "no disabled token has this id; see 'cairn token list --disabled'");
        }
        found.forEach(tokens::enable);
      }
      Thread.sleep(AccessTokens.CACHE_TIME);
      say("enabled " + id);
      return Exit.OK;
    }
  }
}
