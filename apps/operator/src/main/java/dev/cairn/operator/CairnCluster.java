package dev.cairn.operator;

import dev.cairn.cluster.plan.Server;
import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.Namespaced;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.fabric8.kubernetes.api.model.Toleration;
import io.fabric8.kubernetes.client.CustomResource;
import io.fabric8.kubernetes.model.annotation.Group;
import io.fabric8.kubernetes.model.annotation.Version;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The custom resource. The API server validates it and fills in the defaults; see
/// deploy/operator/crd.yaml.
@Group("cairn.dev")
@Version("v1alpha1")
public final class CairnCluster extends CustomResource<CairnCluster.Spec, CairnCluster.Status>
    implements Namespaced {
  /// The wanted cluster. The nullable fields are also missing under the definition of release 0.3.
  ///
  /// @param replace the volume claims whose data is given up
  public record Spec(
      String image,
      boolean tls,
      String roles,
      String clusterDomain,
      String serviceAccountName,
      List<EnvVar> env,
      boolean paused,
      @Nullable String leaderZone,
      @Nullable Map<String, String> backup,
      @Nullable List<String> replace,
      @Nullable Authority ca,
      @Nullable EncryptionSpec encryption,
      Servers pd,
      Servers store,
      Servers edge,
      @Nullable HttpServers http) {
    boolean hasReplacements() {
      return replace != null && !replace.isEmpty();
    }

    boolean replaces(String claim) {
      return replace != null && replace.contains(claim);
    }

    Servers servers(Server.Kind kind) {
      return switch (kind) {
        case PD -> pd;
        case STORE -> store;
        case EDGE -> edge;
        case HTTP -> httpServers().asServers();
      };
    }

    int replicas(Server.Kind kind) {
      return Objects.requireNonNullElse(servers(kind).replicas(), kind == Server.Kind.EDGE ? 0 : 3);
    }

    HttpServers httpServers() {
      return http == null ? HttpServers.NONE : http;
    }
  }

  /// The cluster's CA.
  ///
  /// @param generation a higher number than that of the present CA asks for a new one
  /// @param clientDelay how long applications need to load a changed Secret
  public record Authority(int generation, String clientDelay) {}

  /// Encryption at rest.
  public record EncryptionSpec(
      String method,
      @Nullable String dataKeyRotationPeriod,
      KeySource masterKey,
      @Nullable KeySource previousMasterKey) {}

  /// Where a master key is. Exactly one field is set.
  public record KeySource(@Nullable SecretEntry secret, @Nullable KmsKey kms) {}

  /// One entry of a Secret in the cluster's namespace.
  public record SecretEntry(String name, String key) {}

  /// A key in AWS KMS.
  public record KmsKey(String keyId, String region, String endpoint) {}

  /// The servers of one kind.
  ///
  /// @param replicas null if it is omitted, which must not remove servers
  public record Servers(
      @Nullable Integer replicas,
      String storage,
      @Nullable String storageClassName,
      String config,
      @Nullable ResourceRequirements resources,
      Map<String, String> nodeSelector,
      @Nullable List<Toleration> tolerations,
      @Nullable Map<String, String> annotations) {}

  /// The servers of the HTTP API.
  ///
  /// @param names further host names and addresses for their certificates
  public record HttpServers(
      int replicas,
      List<String> names,
      String config,
      @Nullable ResourceRequirements resources,
      Map<String, String> nodeSelector,
      @Nullable List<Toleration> tolerations,
      @Nullable Map<String, String> annotations) {
    static final HttpServers NONE = new HttpServers(0, List.of(), "", null, Map.of(), null, null);

    Servers asServers() {
      return new Servers(
          replicas, "", null, config, resources, nodeSelector, tolerations, annotations);
    }
  }

  /// The conditions that docs/operate/kubernetes.md lists.
  public record Status(List<Condition> conditions) {}
}
