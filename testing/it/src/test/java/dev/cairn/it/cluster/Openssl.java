package dev.cairn.it.cluster;

import dev.cairn.rpc.tls.Tls;
import dev.cairn.rpc.tls.TlsConfig;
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

  /// Writes a file in the CA's directory.
  public Path write(String name, String text) {
    return write(dir.resolve(name), text);
  }

  private static Path write(Path file, String text) {
    try {
      return Files.writeString(file, text);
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
    write("extensions", "subjectAltName=" + String.join(",", names) + "\n");
  }

  /// The files of the CA and of the certificate `name`; none of the latter if that is empty.
  public TlsConfig files(String name) {
    return name.isEmpty()
        ? new TlsConfig(file("ca.pem"), "", "", List.of())
        : new TlsConfig(file("ca.pem"), file(name + ".pem"), file(name + ".key"), List.of());
  }

  /// Trusts the CA and presents the certificate `name`.
  public SSLContext sslContext(String name) {
    return Tls.once(files(name)).forHttp();
  }

  /// The flags with which the command `pd` or `store` presents the certificate `name`.
  public List<String> serverFlags(String command, String name) {
    return List.of(
        "--set=security." + (command.equals("pd") ? "cacert-path=" : "ca-path=") + file("ca.pem"),
        "--set=security.cert-path=" + file(name + ".pem"),
        "--set=security.key-path=" + file(name + ".key"));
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
