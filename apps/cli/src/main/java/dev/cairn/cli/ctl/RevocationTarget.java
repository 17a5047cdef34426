package dev.cairn.cli.ctl;

import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.net.access.CertificateNames;
import dev.cairn.rpc.tls.Credentials;
import dev.cairn.rpc.tls.KeyHashes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// The key that an argument of `cairn cert revoke` stands for.
///
/// @param name the certificate's common name; empty if only the key is known
/// @param isForClients whether it is known that no server can use it
record RevocationTarget(String key, String name, boolean isForClients) {
  private static final String SERVER_AUTH = "1.3.6.1.5.5.7.3.1";
  private static final String ANY_USAGE = "2.5.29.37.0";

  /// Reads a key hash, the name of a certificate in `directory`, or a file. Throws
  /// [CairnException].
  static RevocationTarget parse(String argument, Path directory) {
    var hash = argument.toLowerCase(Locale.ROOT);
    if (KeyHashes.isValid(hash)) {
      return new RevocationTarget(hash, "", false);
    }
    var named = directory.resolve(argument + ".pem");
    var file = Files.exists(named) ? named : Path.of(argument);
    if (!Files.exists(file)) {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID,
          "'%s' is no file and no key hash of 64 hex digits, and %s does not exist"
              .formatted(argument, named));
    }
    var chain = Credentials.readCertificates(file.toString(), SystemEnv.create().disk());
    var leaves =
        chain.stream().filter(certificate -> certificate.getBasicConstraints() < 0).toList();
    if (leaves.size() != 1) {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID,
          file
              + (leaves.isEmpty()
                  ? " is a CA, which cannot be revoked; replace it, and remove it from every CA file"
                  : " has several certificates; revoke one at a time"));
    }
    var leaf = leaves.getFirst();
    return new RevocationTarget(
        KeyHashes.of(leaf), CertificateNames.commonName(leaf), excludesServers(leaf));
  }

  /// The keys of the unexpired certificates that renewals of `name` have replaced, by their files.
  static Map<Path, String> replacedKeys(String name, Path directory) {
    var disk = SystemEnv.create().disk();
    var replaced = directory.resolve("replaced");
    var keys = new TreeMap<Path, String>();
    try {
      for (var file : disk.list(replaced)) {
        if (file.matches(Pattern.quote(name) + "-\\p{XDigit}+\\.pem")) {
          var old =
              Credentials.readCertificates(replaced.resolve(file).toString(), disk).getFirst();
          if (old.getNotAfter().toInstant().isAfter(Instant.now())) {
            keys.put(replaced.resolve(file), KeyHashes.of(old));
          }
        }
      }
    } catch (IOException e) {
      throw new CairnException(ErrorCode.CONFIG_INVALID, "cannot list " + replaced + ": " + e, e);
    }
    return keys;
  }

  private static boolean excludesServers(X509Certificate certificate) {
    try {
      var usages = certificate.getExtendedKeyUsage();
      return usages != null && !usages.contains(SERVER_AUTH) && !usages.contains(ANY_USAGE);
    } catch (CertificateParsingException _) {
      return false;
    }
  }
}
