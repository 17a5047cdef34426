package dev.cairn.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.cli.Main;
import dev.cairn.cli.terminal.Console;
import dev.cairn.cluster.cert.CertificateDirectory;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CertCommandTest {
  @TempDir private Path directory;

  @Test
  void onlyAnExplicitValidityShortensACertificate() {
    cert("ca");
    cert("issue", "app", "--days=1000");
    var issued = expiry();

    cert("renew", "app");
    assertThat(expiry()).isAfterOrEqualTo(issued);
    cert("renew", "app", "--days=30");
    assertThat(expiry()).isBefore(issued);
  }

  @Test
  void theEndOfACaReplacementWarnsOfTokens() {
    cert("ca");
    cert("replace-ca", "trust");
    cert("replace-ca", "reissue");
    assertThat(cert("replace-ca", "finish")).contains("cairn token list", "cairn token revoke");
  }

  private Instant expiry() {
    return new CertificateDirectory(directory).certificate("app").getNotAfter().toInstant();
  }

  private String cert(String... arguments) {
    var line = new ArrayList<>(List.of(arguments));
    line.addFirst("cert");
    line.add("--dir=" + directory);
    var output = new StringWriter();
    var writer = new PrintWriter(output, true);
    int code = Main.run(new Console(writer, writer), line.toArray(String[]::new));
    assertThat(code).as(output.toString()).isZero();
    return output.toString();
  }
}
