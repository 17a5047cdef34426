package dev.cairn.operator;

import dev.cairn.cluster.control.Encryption;
import java.util.stream.Stream;
import org.tomlj.Toml;
import org.tomlj.TomlTable;

/// Reads the master keys from the configuration in a [Template], which may be older than the
/// resource.
record KeySettings(TomlTable config) {
  private static final String DIRECTORY = Encryption.KEY_DIRECTORY + "/";

  static KeySettings of(Template template) {
    var text = template.config();
    return new KeySettings(Toml.parse(text.contains(Encryption.PREFIX) ? text : ""));
  }

  /// Whether the server may encrypt or decrypt all its files when it starts.
  boolean mayConvertFiles() {
    return hasKeyFile() || ofBothKeys("type").anyMatch("kms"::equals);
  }

  boolean hasKeyFile() {
    return ofBothKeys("path").anyMatch(path -> path.startsWith(DIRECTORY));
  }

  /// As [Encryption#masterKeyId].
  String masterKeyId() {
    var method = value("data-encryption-method");
    if (method.isEmpty() || method.equals(Encryption.PLAINTEXT)) {
      return "";
    }
    return value("master-key.type").equals("kms")
        ? "kms:" + value("master-key.key-id")
        : "file:" + value("master-key.path").replace(DIRECTORY, "").replace(".key", "");
  }

  private Stream<String> ofBothKeys(String setting) {
    return Stream.of(value("master-key." + setting), value("previous-master-key." + setting));
  }

  private String value(String setting) {
    return config.get(Encryption.PREFIX + setting) instanceof String text ? text : "";
  }
}
