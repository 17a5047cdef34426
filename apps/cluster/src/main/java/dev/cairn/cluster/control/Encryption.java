package dev.cairn.cluster.control;

import static dev.cairn.base.error.InvalidInput.requireValid;

import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The wanted encryption at rest of all servers. The constructor throws
/// [dev.cairn.base.error.CairnException] (CONFIG_INVALID).
///
/// @param rotationPeriod of the data keys; empty for the servers' default
/// @param masterKey with the method `plaintext`, it becomes the previous key
/// @param previousKey needed only until every server has started with these settings. A server does
///   not read it after that, so its file can be deleted.
public record Encryption(
    String method,
    String rotationPeriod,
    @Nullable MasterKey masterKey,
    @Nullable MasterKey previousKey) {
  public static final String PLAINTEXT = "plaintext";
  public static final String DEFAULT_METHOD = "aes256-ctr";

  /// Where a server expects [#files], relative to its working directory.
  public static final String KEY_DIRECTORY = "keys";

  /// The start of the names of the [#settings].
  public static final String PREFIX = "security.encryption.";

  private static final List<String> METHODS =
      List.of("aes128-ctr", "aes192-ctr", DEFAULT_METHOD, PLAINTEXT);

  /// Adds nothing to a server's configuration.
  public static final Encryption NONE = new Encryption(PLAINTEXT, "", null, null);

  public Encryption {
    requireValid(
        METHODS.contains(method),
        "the encryption method must be one of " + String.join(", ", METHODS));
    requireValid(method.equals(PLAINTEXT) || masterKey != null, "encryption needs a master key");
    if (method.equals(PLAINTEXT) && masterKey != null) {
      requireValid(
          previousKey == null, "to turn encryption off, name only the master key that is in use");
      previousKey = masterKey;
      masterKey = null;
    }
  }

  /// The [MasterKey#id] that the servers should report; empty if encryption is off.
  public String masterKeyId() {
    return masterKey == null ? "" : masterKey.id();
  }

  /// Whether a server can start with these settings if its data is under the master key of this id,
  /// which is empty for plaintext data.
  public boolean canOpen(String keyId) {
    return keyId.isEmpty() || keys().anyMatch(key -> key.id().equals(keyId));
  }

  /// All that a server needs once it has started with these settings.
  public Encryption withoutPreviousKey() {
    return new Encryption(method, rotationPeriod, masterKey, null);
  }

  /// The secret files for a server's [#KEY_DIRECTORY], by name.
  public SortedMap<String, String> files() {
    var files = new TreeMap<String, String>();
    keys().forEach(key -> files.putAll(key.files()));
    return files;
  }

  /// A server's settings, in the form of [TomlText#flatten].
  public SortedMap<String, String> settings() {
    var settings = new TreeMap<String, String>();
    if (masterKey != null) {
      settings.put(PREFIX + "data-encryption-method", method);
      settings.put(PREFIX + "data-key-rotation-period", rotationPeriod);
      masterKey.settings().forEach((key, text) -> settings.put(PREFIX + "master-key." + key, text));
    }
    if (previousKey != null) {
      previousKey
          .settings()
          .forEach((key, text) -> settings.put(PREFIX + "previous-master-key." + key, text));
    }
    settings.values().removeIf(String::isEmpty);
    settings.replaceAll((_, text) -> TomlText.value(text));
    return settings;
  }

  /// Whether a user's own setting, in the same form, could bypass or contradict these.
  boolean conflictsWith(String key, String value) {
    return key.startsWith(PREFIX)
        && (keys().findAny().isPresent()
            || (key.endsWith("method") && !value.equals(TomlText.value(PLAINTEXT))));
  }

  private Stream<MasterKey> keys() {
    return Stream.of(masterKey, previousKey).filter(Objects::nonNull);
  }
}
