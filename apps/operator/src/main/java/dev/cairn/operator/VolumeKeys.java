package dev.cairn.operator;

import static java.util.stream.Collectors.joining;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.cluster.control.Encryption;
import java.util.stream.Stream;

/// The master keys that a volume may be encrypted with. An annotation on its claim lists their ids,
/// separated by spaces, so they are known while the server is down. A key is added before a Pod
/// starts with it, and removed once all servers report another.
final class VolumeKeys {
  static final String ANNOTATION = "cairn.dev/master-keys";

  private VolumeKeys() {}

  /// The annotation with one more key.
  static String add(String annotation, String id) {
    return ids(annotation + " " + id).distinct().collect(joining(" "));
  }

  /// Throws [CairnException] with CONFIG_INVALID unless the wanted keys open the volume.
  ///
  /// @param copies the name of the Secret of [MasterKeys]
  static void check(Installation installed, Encryption wanted, String copies) {
    var ids = ids(installed.claimAnnotation(ANNOTATION)).toList();
    for (var id : ids) {
      if (wanted.canOpen(id)) {
        continue;
      }
      throw new CairnException(
          ErrorCode.CONFIG_INVALID,
          "spec.encryption lacks the master key %s, which the claim %s may be encrypted with; %s%s"
              .formatted(
                  id,
                  installed.claimName(),
                  remedy(wanted, ids.size() > 1),
                  id.startsWith("file:")
                      ? ". If its Secret was overwritten, the Secret " + copies + " has a copy"
                      : ""));
    }
  }

  private static String remedy(Encryption wanted, boolean isRotating) {
    if (isRotating) {
      return "keep both keys of the current rotation until the cluster is Ready";
    }
    return wanted.masterKey() == null
        ? "to turn encryption off, keep it as masterKey with the method plaintext until the cluster is Ready"
        : "name it as masterKey, or as previousMasterKey to rotate it";
  }

  private static Stream<String> ids(String annotation) {
    return Stream.of(annotation.split(" ", -1)).filter(id -> !id.isEmpty());
  }
}
