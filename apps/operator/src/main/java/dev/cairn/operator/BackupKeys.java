package dev.cairn.operator;

import dev.cairn.cluster.control.Topology;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/// Delivers the key of the backup schedule. Stores mount a copy, which keeps every key that the
/// resource has named: the log backup needs its key until the schedule has changed, and a restore
/// needs it for longer.
final class BackupKeys {
  /// The field of `spec.backup` that names the user's Secret.
  static final String FIELD = "key-secret";

  /// On a Pod that mounts the copy. A new key changes it, so every store restarts with that key
  /// before the schedule uses it.
  static final String ANNOTATION = "cairn.dev/backup-keys";

  static final String DIRECTORY = "backup-keys";
  private static final String ENTRY = "backup.key";

  private final ServerObjects objects;
  private final Map<String, String> stored;

  /// At most one file.
  private final Map<String, String> wanted;

  /// Throws `CairnException` with CONFIG_INVALID if the key is missing or malformed.
  BackupKeys(ServerObjects objects) {
    this.objects = objects;
    var manifests = objects.manifests();
    var backup = manifests.cluster().getSpec().backup();
    var name = backup == null ? null : backup.get(FIELD);
    this.stored = objects.ownSecretFiles(manifests.backupKeySecretName());
    this.wanted =
        name == null
            ? Map.of()
            : MasterKeys.read(
                    "spec.backup." + FIELD,
                    new CairnCluster.SecretEntry(name, ENTRY),
                    objects::secret)
                .files();
  }

  /// Gives the schedule the path of the wanted key.
  Topology addTo(Topology topology) {
    var backup = new HashMap<>(topology.backup());
    wanted
        .keySet()
        .forEach(file -> backup.put("key-file", String.join("/", Manifests.HOME, DIRECTORY, file)));
    return topology.withBackup(backup);
  }

  /// Makes a store's Pod mount the keys, if there are any.
  Template addTo(Template template) {
    var names = all().keySet();
    return names.isEmpty()
        ? template
        : template.withAnnotation(ANNOTATION, Topology.digest(names.toString()));
  }

  /// It must precede the first Pod that uses the key.
  void deliver() {
    if (!all().equals(stored)) {
      var manifests = objects.manifests();
      objects.replaceSecret(manifests.unowned().withName(manifests.backupKeySecretName()), all());
    }
  }

  private Map<String, String> all() {
    var files = new TreeMap<>(stored);
    files.putAll(wanted);
    return files;
  }
}
