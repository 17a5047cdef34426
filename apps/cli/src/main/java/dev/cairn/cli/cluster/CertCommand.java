package dev.cairn.cli.cluster;

import static dev.cairn.base.error.InvalidInput.requireValid;
import static java.util.stream.Collectors.joining;

import com.google.common.collect.Comparators;
import dev.cairn.cli.ctl.RevokeCommand;
import dev.cairn.cli.ctl.RevokedCommand;
import dev.cairn.cli.ctl.TokenWarning;
import dev.cairn.cli.terminal.CliCommand;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.cluster.cert.AuthorityReplacement;
import dev.cairn.cluster.cert.AuthorityReplacement.Phase;
import dev.cairn.cluster.cert.CertificateDirectory;
import dev.cairn.net.access.CertificateNames;
import dev.cairn.tools.io.TextTable;
import java.nio.file.Path;
import java.security.cert.CertificateParsingException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `cairn cert`.
@SuppressWarnings("FieldCanBeFinal") // picocli sets them
@Command(
    name = "cert",
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    description = "Creates and renews a CA and certificates for mutual TLS.",
    footer = {
      "",
      "Examples:",
      "  cairn cert ca",
      "  cairn cert issue node1 --common-name cairn --host 10.0.1.1",
      "  cairn cert issue app",
      "  cairn cert renew node1 app"
    },
    subcommands = {
      CertCommand.Authority.class,
      CertCommand.Issue.class,
      CertCommand.Renew.class,
      CertCommand.ReplaceAuthority.class,
      CertCommand.Listing.class,
      RevokeCommand.class,
      RevokedCommand.class
    })
public final class CertCommand {
  private CertCommand() {}

  /// Prints the certificates that a subcommand returns.
  abstract static class Base extends CliCommand {
    @Option(
        names = "--dir",
        paramLabel = "DIR",
        description = "Directory of the CA and its certificates. Default: certs.")
    private Path path = Path.of("certs");

    abstract List<String> run(CertificateDirectory directory);

    @Override
    public Integer call() throws CertificateParsingException {
      var directory = new CertificateDirectory(path);
      var table = new TextTable("FILE", "COMMON NAME", "EXPIRES", "HOSTS");
      for (var name : run(directory)) {
        var certificate = directory.certificate(name);
        var hosts = certificate.getSubjectAlternativeNames();
        table.row(
            path.resolve(name + ".pem"),
            CertificateNames.commonName(certificate),
            certificate.getNotAfter().toInstant(),
            hosts == null
                ? ""
                : hosts.stream().map(host -> String.valueOf(host.get(1))).collect(joining(", ")));
      }
      table.lines().forEach(this::say);
      return Exit.OK;
    }
  }

  /// The flag `--days`.
  static final class Validity {
    @Option(
        names = "--days",
        paramLabel = "N",
        description =
            "Days until it expires. Default: 365, and 3650 for the CA; a renewal keeps a later expiry.")
    private @Nullable Integer days;

    Duration ofRenewal(String name, Instant expiry) {
      return days == null
          ? Comparators.max(of(name), Duration.between(Instant.now(), expiry))
          : of(name);
    }

    Duration of(String name) {
      if (days == null) {
        return name.equals(CertificateDirectory.CA)
            ? CertificateDirectory.CA_VALIDITY
            : CertificateDirectory.VALIDITY;
      }
      requireValid(days >= 1 && days <= 36_500, "--days must be from 1 to 36500");
      return Duration.ofDays(days);
    }
  }

  /// `cairn cert ca`.
  @Command(name = "ca", description = "Creates the CA. Keep ca.key off the servers.")
  static final class Authority extends Base {
    @Mixin private final Validity validity = new Validity();

    @Override
    List<String> run(CertificateDirectory directory) {
      directory.createAuthority(validity.of(CertificateDirectory.CA));
      return List.of(CertificateDirectory.CA);
    }
  }

  /// `cairn cert issue`.
  @Command(
      name = "issue",
      description =
          "Creates NAME.pem and NAME.key: for a server with --host, otherwise for a client.")
  static final class Issue extends Base {
    @Mixin private final Validity validity = new Validity();

    @Parameters(paramLabel = "NAME", description = "Name of the files.")
    private String name = "";

    @Option(
        names = "--common-name",
        paramLabel = "NAME",
        description = "The name that roles refer to. Default: NAME.")
    private String commonName = "";

    @Option(
        names = "--host",
        paramLabel = "HOST",
        split = ",",
        description = "A name or address by which the server is reached. Repeatable.")
    private List<String> hosts = new ArrayList<>();

    @Override
    List<String> run(CertificateDirectory directory) {
      directory.issue(name, commonName.isEmpty() ? name : commonName, hosts, validity.of(name));
      return List.of(name);
    }
  }

  /// `cairn cert renew`.
  @Command(
      name = "renew",
      description =
          "Gives certificates a new key and a new expiry, and keeps the old certificates in DIR/replaced. The CA keeps its key.")
  static final class Renew extends Base {
    @Mixin private final Validity validity = new Validity();

    @Parameters(paramLabel = "NAME", arity = "1..*", description = "A certificate, or ca.")
    private List<String> names = new ArrayList<>();

    @Override
    List<String> run(CertificateDirectory directory) {
      for (var name : names) {
        var old = directory.certificate(name);
        directory.renew(name, validity.ofRenewal(name, old.getNotAfter().toInstant()));
        if (!name.equals(CertificateDirectory.CA)) {
          note(
              "%s has a new key, so copy both of its files. The old certificate is valid until it expires or you revoke it: %s"
                  .formatted(name, directory.replacedFile(name, old)));
        }
      }
      return names;
    }
  }

  /// `cairn cert replace-ca`.
  @Command(
      name = "replace-ca",
      description =
          "Replaces the CA in three phases. After each one, copy the files to all servers and clients. For a topology file, use 'cairn cluster replace-ca'.")
  static final class ReplaceAuthority extends Base {
    @Parameters(paramLabel = "PHASE", description = ReplaceCaCommand.PHASES)
    private Phase phase = Phase.TRUST;

    @Override
    List<String> run(CertificateDirectory directory) {
      new AuthorityReplacement(directory).enter(phase);
      note(ReplaceCaCommand.advice(phase, "server and client"));
      if (phase == Phase.FINISH) {
        note(TokenWarning.WITHOUT_LIST);
      }
      return phase == Phase.REISSUE ? directory.names() : List.of(CertificateDirectory.CA);
    }
  }

  /// `cairn cert list`.
  @Command(name = "list", description = "Lists the certificates with their expiry.")
  static final class Listing extends Base {
    @Override
    List<String> run(CertificateDirectory directory) {
      return directory.names();
    }
  }
}
