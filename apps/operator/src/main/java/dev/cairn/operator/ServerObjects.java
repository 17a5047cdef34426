package dev.cairn.operator;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.cluster.control.Topology;
import dev.cairn.cluster.plan.Server;
import dev.cairn.operator.ServerRecord.Data;
import dev.cairn.tools.io.ErrorLine;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes the objects of a cluster's servers. It needs neither PD nor valid TOML, roles or
/// certificates.
record ServerObjects(KubernetesClient client, Manifests manifests) {
  private static final Logger log = LoggerFactory.getLogger(ServerObjects.class);

  Inventory read() {
    return new Inventory(client, manifests);
  }

  /// Stores what the Pod shows: that the volume has data, and that the template works.
  void recordProgress(Inventory inventory, Installation installed) {
    var record = installed.record();
    if (record != null && isProvenBy(installed, installed.hasPodThat(Pods::isReady))) {
      record = record.asProven();
    }
    if (record != null && !record.retired()) {
      record = record.with(installed.hasData() ? Data.PRESENT : Data.NONE);
    }
    if (record != null && !record.equals(inventory.storedRecord(installed.server()).orElse(null))) {
      save(record);
    }
    if (!installed.hasData() || installed.isLost()) {
      return;
    }
    if (!installed.claimAnnotation(VolumeGuard.HAS_DATA).equals("true")) {
      annotateClaim(installed.claimName(), VolumeGuard.HAS_DATA, "true");
    }
    if (installed.hasPodThat(
        pod -> !Manifests.annotation(pod, VolumeGuard.HAS_DATA).equals("true"))) {
      var patch = Map.of("metadata", Map.of("annotations", Map.of(VolumeGuard.HAS_DATA, "true")));
      client
          .pods()
          .withName(installed.server().name())
          .patch(PatchContext.of(PatchType.JSON_MERGE), toJson(patch));
    }
  }

  /// Whether the server's unproven template has just been seen to work.
  boolean isProvenBy(Installation installed, boolean isReady) {
    var record = installed.record();
    return isReady
        && record != null
        && !record.proven()
        && installed.hasPodThat(pod ->
            !pod.isMarkedForDeletion()
                && Manifests.annotation(pod, Manifests.REVISION)
                    .equals(revision(installed.server(), record.template())));
  }

  /// Gives each server that lacks a Pod a new one from its record. Returns why Kubernetes has
  /// refused some, by the server's name.
  Map<String, String> replaceMissingPods(Inventory inventory) {
    var refusals = new HashMap<String, String>();
    for (var installed : inventory.installations()) {
      var record = installed.record();
      if (record != null && installed.needsPod()) {
        tryStartPod(record, installed.claimAnnotation(Manifests.BOOTSTRAP), installed.hasData())
            .ifPresent(refusal -> refusals.put(installed.server().name(), refusal));
      }
    }
    for (var record : inventory.httpRecords()) {
      var server = Server.decode(record.identity());
      if (inventory.pod(server).map(Pods::isFinished).orElse(true)) {
        tryStartPod(record, "", false).ifPresent(refusal -> refusals.put(server.name(), refusal));
      }
    }
    return refusals;
  }

  /// Returns why Kubernetes has refused the Pod.
  private Optional<String> tryStartPod(ServerRecord record, String bootstrap, boolean hasData) {
    try {
      startPod(record, bootstrap, hasData);
      return Optional.empty();
    } catch (CairnException | KubernetesClientException e) {
      if (!ClusterReconciler.needsCorrection(e)) {
        throw e;
      }
      return Optional.of(ErrorLine.of(e));
    }
  }

  /// Creates the Pod, or first deletes a finished one.
  ///
  /// @param bootstrap the flag with which a PD member finds the others
  void startPod(ServerRecord record, String bootstrap, boolean hasData) {
    var server = Server.decode(record.identity());
    var pod =
        manifests.pod(
            server,
            record.template(),
            record.claim(),
            server.isPd() ? bootstrap : "--pd=" + String.join(",", manifests.pdAddresses()));
    var annotations = pod.getMetadata().getAnnotations();
    annotations.put(Manifests.REVISION, revision(server, record.template()));
    annotations.put(VolumeGuard.HAS_DATA, "" + hasData);
    var old = existing(pod);
    if (old == null) {
      save(record.with(hasData ? Data.PRESENT : Data.NONE));
      noteMasterKey(record);
      if (!server.isPd() && !server.isHttp()) {
        addMachineId(pod, record.claim());
      }
      client.resource(pod).create();
      log.atInfo()
          .addKeyValue("server", server.name())
          .addKeyValue("image", record.template().image())
          .log("Pod created");
    } else if (Pods.isFinished(old)) {
      client.resource(pod).delete();
    }
  }

  /// A clone in another Kubernetes cluster may have the same names, but its claims have other UIDs.
  /// The variable comes first, so that one in the spec replaces it.
  private void addMachineId(Pod pod, String claimName) {
    var claim = client.persistentVolumeClaims().withName(claimName).get();
    if (claim != null) {
      var id = new EnvVar("CAIRN_MACHINE_ID", claim.getMetadata().getUid(), null);
      pod.getSpec().getContainers().getFirst().getEnv().addFirst(id);
    }
  }

  private void noteMasterKey(ServerRecord record) {
    var id = KeySettings.of(record.template()).masterKeyId();
    if (!id.isEmpty()) {
      editClaim(
          record.claim(),
          metadata -> metadata.getAnnotations().merge(VolumeKeys.ANNOTATION, id, VolumeKeys::add));
    }
  }

  /// It also changes if another release of the operator builds another Pod from the template.
  String revision(Server server, Template template) {
    var pod = manifests.pod(server, template, "", "");
    return Topology.digest(template.config() + template.annotations() + toJson(pod.getSpec()));
  }

  /// Also writes the template's configuration file, which a container reads whenever it restarts.
  /// So a record with another template is saved only after the old Pod has been deleted.
  void save(ServerRecord record) {
    var server = Server.decode(record.identity());
    apply(manifests.config(server, record.template().config(), toJson(record)));
  }

  void annotateClaim(String claim, String name, String value) {
    editClaim(claim, metadata -> metadata.getAnnotations().put(name, value));
  }

  /// Does nothing if the claim is gone.
  void editClaim(String name, Consumer<ObjectMeta> change) {
    var claim = client.persistentVolumeClaims().withName(name).get();
    if (claim != null) {
      change.accept(claim.getMetadata());
      client.resource(claim).update();
    }
  }

  void apply(HasMetadata object) {
    var _ = existing(object);
    client.resource(object).fieldManager("cairn").forceConflicts().serverSideApply();
  }

  Optional<Secret> secret(String name) {
    return Optional.ofNullable(client.secrets().withName(name).get());
  }

  /// Empty unless the Secret exists and is this cluster's.
  Map<String, String> ownSecretFiles(String name) {
    return secret(name).filter(manifests::isOwn).map(Manifests::files).orElse(Map.of());
  }

  /// Leaves the Secret with exactly these files, in one write. [#apply] would keep a file that
  /// someone else has written, as by restoring a backup.
  void replaceSecret(ObjectMetaBuilder metadata, Map<String, String> files) {
    var secret = Manifests.secret(metadata, files);
    var old = existing(secret);
    if (old == null) {
      client.resource(secret).create();
      return;
    }
    var patch = JsonNodeFactory.instance.objectNode();
    var data = patch.putObject("data");
    old.getData().keySet().forEach(data::putNull);
    secret.getData().forEach(data::put);
    client.resource(old).patch(PatchContext.of(PatchType.JSON_MERGE), patch.toString());
  }

  /// Refuses an object of the same name that belongs to something else.
  private <T extends HasMetadata> @Nullable T existing(T object) {
    var found = client.resource(object).get();
    if (found != null && !manifests.isOwn(found)) {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID,
          "the "
              + object.getKind()
              + " "
              + object.getMetadata().getName()
              + " exists and is not this cluster's");
    }
    return found;
  }

  private String toJson(Object value) {
    return client.getKubernetesSerialization().asJson(value);
  }
}
