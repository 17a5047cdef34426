package dev.cairn.it.control;

import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/// The mounted Secrets of a [StandInKubelet]. As in Kubernetes, all files of a mount change at once
/// through a symbolic link, and stay if the Secret is deleted.
final class SecretMounts {
  private final KubernetesClient client;
  private final Map<Path, Secret> mounts = new HashMap<>();
  private final Set<String> paused = new HashSet<>();

  SecretMounts(KubernetesClient client) {
    this.client = client;
  }

  void mount(String name, Path at) {
    write(client.secrets().withName(name).require(), at);
  }

  /// The mounts of this Secret keep their files until [#resumeUpdates].
  void pauseUpdates(String name) {
    paused.add(name);
  }

  void resumeUpdates() {
    paused.clear();
  }

  void update() {
    for (var secret : client.secrets().list().getItems()) {
      var name = secret.getMetadata().getName();
      for (var mount : Map.copyOf(mounts).entrySet()) {
        var old = mount.getValue();
        if (old.getMetadata().getName().equals(name)
            && !paused.contains(name)
            && !old.getData().equals(secret.getData())) {
          write(secret, mount.getKey());
        }
      }
    }
  }

  private void write(Secret secret, Path at) {
    try {
      var version = Files.createTempDirectory(at.getParent(), "secret");
      for (var file : secret.getData().entrySet()) {
        Files.write(version.resolve(file.getKey()), Base64.getDecoder().decode(file.getValue()));
      }
      var link = Files.createSymbolicLink(Path.of(version + ".link"), version);
      Files.move(link, at, StandardCopyOption.ATOMIC_MOVE);
      mounts.put(at, secret);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
