package dev.cairn.it.control;

import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.nio.file.Path;

/// A Kubernetes API server on loopback.
interface KubernetesApi extends AutoCloseable {
  String NAMESPACE = "shop";
  Path MANIFESTS = Path.of("../../deploy/operator");

  /// Starts the server, with the definition and the role from [#MANIFESTS].
  void start() throws IOException;

  /// A new client for [#NAMESPACE] that may do anything.
  KubernetesClient client();

  /// A kubeconfig file for [#NAMESPACE] with the operator's role.
  Path operatorKubeconfig() throws IOException;

  @Override
  void close();
}
