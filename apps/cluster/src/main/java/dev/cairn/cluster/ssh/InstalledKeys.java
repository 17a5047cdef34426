package dev.cairn.cluster.ssh;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Splitter;
import dev.cairn.cluster.cert.CertificateDirectory;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;

/// What `control.sh` reports about the keys in a server's directory. None of it is secret.
///
/// @param masterKeyIds one of these protects the server's data; an empty one stands for plaintext
/// @param keyFiles the names of its master key files
/// @param authorityText its `ca.pem`
/// @param certificateText its `server.pem`
record InstalledKeys(
    List<String> masterKeyIds,
    List<String> keyFiles,
    String authorityText,
    String certificateText) {
  static final InstalledKeys NONE = new InstalledKeys(List.of(""), List.of(), "", "");

  /// The script's word for an empty id.
  private static final String NO_KEY = "none";

  private static final Splitter WORDS = Splitter.on(' ').omitEmptyStrings();

  /// Finds the server's line in the output of `inspect`.
  static InstalledKeys find(String server, List<String> lines) {
    return lines.stream()
        .filter(line -> line.startsWith("keys\t" + server + "\t"))
        .map(line -> Splitter.on('\t').splitToList(line))
        .map(fields ->
            new InstalledKeys(
                WORDS.splitToStream(fields.get(2)).map(id -> id.equals(NO_KEY) ? "" : id).toList(),
                WORDS
                    .splitToStream(fields.get(3))
                    .filter(name -> name.matches("[0-9a-f]{16}\\.key.*"))
                    .toList(),
                fields.get(4).replace('|', '\n'),
                fields.get(5).replace('|', '\n')))
        .findFirst()
        .orElse(NONE);
  }

  /// A master key's id as an argument of the script.
  static String word(String keyId) {
    return keyId.isEmpty() ? NO_KEY : keyId;
  }

  List<X509Certificate> authorities() {
    return parse(authorityText);
  }

  List<X509Certificate> certificates() {
    return parse(certificateText);
  }

  /// A missing or damaged file has no certificate, and is no obstacle to sending a new one.
  private static List<X509Certificate> parse(String text) {
    try {
      return CertificateDirectory.parse(text.getBytes(UTF_8));
    } catch (CertificateException _) {
      return List.of();
    }
  }
}
