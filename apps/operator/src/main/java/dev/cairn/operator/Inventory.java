package dev.cairn.operator;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.cluster.plan.Server;
import dev.cairn.operator.ServerRecord.Data;
import dev.cairn.operator.ServerRecord.Trial;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A cluster's claims, Pods and records at one time. It is read from the API server, since a cache
/// could show a stopped Pod as running.
final class Inventory {
  private final KubernetesSerialization json;
  private final String clusterUid;
  private final List<PersistentVolumeClaim> claims;
  private final Map<String, Pod> pods;
  private final Map<String, ConfigMap> configs;
  private final Map<String, ServerRecord> records = new TreeMap<>();
  private final List<Installation> installations = new ArrayList<>();

  Inventory(KubernetesClient client, Manifests manifests) {
    var cluster = Map.of(Manifests.CLUSTER, manifests.name());
    json = client.getKubernetesSerialization();
    clusterUid = manifests.cluster().getMetadata().getUid();
    claims =
        client
            .persistentVolumeClaims()
            .withLabels(cluster)
            .withoutLabel(Manifests.REMOVED)
            .list()
            .getItems();
    pods = byName(client.pods().withLabels(cluster).list().getItems());
    configs = byName(client.configMaps().withLabels(cluster).list().getItems());
    configs.forEach(this::parseRecord);
    claims.forEach(claim -> installations.add(withClaim(claim)));
    records.forEach(this::addIfClaimIsGone);
    installations.sort(Comparator.comparing(each -> each.server().name()));
  }

  List<Installation> installations() {
    return installations;
  }

  Optional<Installation> installation(Server server) {
    return installations.stream().filter(each -> each.server().equals(server)).findAny();
  }

  /// HTTP servers are not among the [#installations].
  List<ServerRecord> httpRecords() {
    return records.values().stream().filter(Inventory::isHttp).toList();
  }

  private static boolean isHttp(ServerRecord record) {
    return Server.decode(record.identity()).isHttp();
  }

  /// These include the Pods of retired servers, until they have stopped.
  List<Pod> pods() {
    return List.copyOf(pods.values());
  }

  Optional<Pod> pod(Server server) {
    return Optional.ofNullable(pods.get(server.name()));
  }

  /// The record as it is stored, also of a retired server.
  Optional<ServerRecord> storedRecord(Server server) {
    return Optional.ofNullable(records.get(server.name()));
  }

  /// What stands for the server's data in `spec.replace`. A claim's name is never used again, so an
  /// entry has no effect on the replacement.
  String replacementKey(Server server) {
    return installation(server)
        .map(Installation::claimName)
        .or(() -> storedRecord(server).map(ServerRecord::claim))
        .orElse(server.name());
  }

  private void parseRecord(String name, ConfigMap config) {
    var text = config.getData().get(Manifests.RECORD_FILE);
    if (text == null) {
      return;
    }
    try {
      records.put(name, json.unmarshal(text, ServerRecord.class));
    } catch (RuntimeException e) {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID,
          "the ConfigMap " + name + " has a damaged " + Manifests.RECORD_FILE + "; remove that key",
          e);
    }
  }

  private Installation withClaim(PersistentVolumeClaim claim) {
    var server = server(claim);
    var name = claim.getMetadata().getName();
    var stored = records.get(server.name());
    var record = stored == null ? adopt(server, name) : stored;
    if (record != null && !record.claim().equals(name)) {
      // A replacement was interrupted after it had created the claim.
      record =
          new ServerRecord(server.encode(), name, record.template(), record.trial(), Data.NONE);
    }
    var pod = pods.get(server.name());
    return new Installation(server, name, claim, pod, record, hasData(claim, pod));
  }

  /// A record may be left from an earlier resource of the same name.
  private void addIfClaimIsGone(String name, ServerRecord record) {
    var config = configs.get(name);
    if (!record.retired()
        && !isHttp(record)
        && config != null
        && config.hasOwnerReferenceFor(clusterUid)
        && installations.stream().noneMatch(each -> each.server().name().equals(name))) {
      var server = Server.decode(record.identity());
      installations.add(
          new Installation(
              server, record.claim(), null, pods.get(name), record, record.data() == Data.PRESENT));
    }
  }

  /// Release 0.3 stored no record. The template is that of the server's Pod or, if that is gone, of
  /// a ready Pod of the same kind.
  private @Nullable ServerRecord adopt(Server server, String claim) {
    var config = configs.get(server.name());
    var text = config == null ? null : config.getData().get(Manifests.CONFIG_FILE);
    if (text == null) {
      return null;
    }
    return pod(server)
        .or(() ->
            claims.stream()
                .map(Inventory::server)
                .filter(other -> other.kind() == server.kind())
                .flatMap(other -> pod(other).stream())
                .filter(Pods::isReady)
                .findFirst())
        .map(pod ->
            new ServerRecord(
                server.encode(), claim, Template.of(pod, text), Trial.PROVEN, Data.NONE))
        .orElse(null);
  }

  /// A claim from release 0.3 has no annotation. It counts as used if it has a volume, and the
  /// deployment got as far as the stores.
  private boolean hasData(PersistentVolumeClaim claim, @Nullable Pod pod) {
    if (pod != null && !pod.isMarkedForDeletion() && Pods.hasStarted(pod)) {
      return true;
    }
    var noted = Manifests.annotation(claim, VolumeGuard.HAS_DATA);
    return noted.isEmpty()
        ? claim.getSpec().getVolumeName() != null
            && claims.stream().anyMatch(other -> !server(other).isPd())
        : noted.equals("true");
  }

  private static Server server(PersistentVolumeClaim claim) {
    return Server.decode(Manifests.annotation(claim, Manifests.IDENTITY));
  }

  private static <T extends HasMetadata> Map<String, T> byName(List<T> objects) {
    var byName = new TreeMap<String, T>();
    objects.forEach(object -> byName.put(object.getMetadata().getName(), object));
    return byName;
  }
}
