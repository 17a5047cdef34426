package dev.cairn.it.cluster;

import dev.cairn.net.tls.Tls;
import dev.cairn.net.tls.TlsConfig;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLContext;

/// Uses the installed openssl as a CA for localhost certificates and as a TLS client.
///
/// @param dir holds `ca.pem`, and `NAME.pem` and `NAME.key` for each certificate
public record Openssl(Path dir) {
  private static final String EXTENSIONS = "subjectAltName=IP:127.0.0.1,DNS:localhost\n";

  /// Creates a CA in `dir`.
  public Openssl {
    write(dir.resolve("extensions"), EXTENSIONS);
    run(
        dir,
        "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj /CN=authority"
            + " -keyout ca.key -out ca.pem");
  }

  private static void write(Path file, String text) {
    try {
      Files.writeString(file, text);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// The path of a file in the CA's directory.
  public String file(String name) {
    return dir.resolve(name).toString();
  }

  /// Makes later certificates valid for these names, such as `IP:10.0.0.1`, instead of localhost.
  public void useAlternativeNames(List<String> names) {
    write(dir.resolve("extensions"), "subjectAltName=" + String.join(",", names) + "\n");
  }

  /// Trusts the CA and presents the certificate `name`.
  public SSLContext sslContext(String name) {
    var files = new TlsConfig(file("ca.pem"), file(name + ".pem"), file(name + ".key"), List.of());
    return Tls.once(files).forHttp();
  }

  /// Issues the certificate `name` with this common name, replacing any existing files.
  public void issue(String name, String commonName) {
    run(
        dir,
        "req -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout new.key -out new.csr -subj"
            + " /CN="
            + commonName);
    run(
        dir,
        "x509 -req -in new.csr -CA ca.pem -CAkey ca.key -CAcreateserial -days 1 -extfile extensions"
            + " -out new.pem");
    try {
      for (var kind : List.of(".key", ".pem")) {
        Files.move(
            dir.resolve("new" + kind),
            dir.resolve(name + kind),
            StandardCopyOption.REPLACE_EXISTING);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Runs `openssl s_client` against a server with ALPN h2 and returns the output.
  public String connect(String address, String extraArguments) {
    return run(
        dir,
        "s_client -connect "
            + address
            + " -alpn h2 -CAfile ca.pem -verify_return_error "
            + extraArguments);
  }

  /// Runs openssl and returns its output, whatever the exit code.
  private static String run(Path dir, String arguments) {
    var line = new ArrayList<>(List.of("openssl"));
    line.addAll(List.of(arguments.split(" ")));
    return Command.run(new ProcessBuilder(line).directory(dir.toFile()), "").output();
  }
}
