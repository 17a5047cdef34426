package dev.cairn.operator;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.io.Resources;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.EnvVarBuilder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;

/// The container's command, which keeps a server from starting on a volume that has lost its data.
/// It is part of the Pod, so it works with the images of all releases and without the operator.
///
/// Before the first start it creates the server's lock file, which a new data directory may
/// contain. It refuses a directory without that file and the marker `CAIRN` if either holds:
///
/// - The Pod has the annotation [#HAS_DATA]. The operator keeps it on the claim, and copies it to
///   the current and each later Pod. The kubelet reads it at every start of the container.
/// - The container has run before, as a file in the Pod's shared memory shows. This covers the time
///   until the operator has seen the first start. An `emptyDir` would make `kubectl drain` refuse.
///
/// Kubernetes expands `$(NAME)` and `$$` in a command, so the script must contain neither.
final class VolumeGuard {
  static final String HAS_DATA = "cairn.dev/has-data";
  static final String VARIABLE = "VOLUME_HAS_DATA";
  static final int REFUSAL_EXIT_CODE = 86;
  static final List<String> COMMAND = List.of("bash", "-c", script(), "cairn");

  private VolumeGuard() {}

  static EnvVar variable() {
    return new EnvVarBuilder()
        .withName(VARIABLE)
        .withNewValueFrom()
        .withNewFieldRef("v1", "metadata.annotations['" + HAS_DATA + "']")
        .endValueFrom()
        .build();
  }

  private static String script() {
    try {
      return Resources.toString(Resources.getResource(VolumeGuard.class, "start.sh"), UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
