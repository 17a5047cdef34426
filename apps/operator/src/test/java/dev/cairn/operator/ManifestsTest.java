package dev.cairn.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.cluster.plan.Server;
import dev.cairn.net.access.PlaintextCheck;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class ManifestsTest {
  private static final KubernetesSerialization JSON = new KubernetesSerialization();

  @Test
  void partialResourcesAreMergedWithTheDefaults() {
    assertThat(resources("null")).isEqualTo("{cpu=500m} {memory=8Gi}");
    assertThat(resources("{requests: {cpu: 2}}")).isEqualTo("{cpu=2} {memory=8Gi}");
    assertThat(resources("{limits: {memory: 2Gi}}")).isEqualTo("{cpu=500m} {memory=2Gi}");
  }

  @Test
  void noDefaultPutsARequestAboveItsLimit() {
    assertThat(resources("{limits: {cpu: 100m}}")).isEqualTo("{} {cpu=100m, memory=8Gi}");
    assertThat(resources("{requests: {memory: 20G}}"))
        .isEqualTo("{cpu=500m, memory=20G} {memory=20G}");
  }

  @Test
  void aMistakeNamesItsField() {
    assertThatThrownBy(() -> resources("{requests: {memory: 2 gigs}}"))
        .hasMessageContaining("spec.store.resources.requests.memory");
    assertThatThrownBy(() -> template("annotations: {cairn.dev/update: 'true'}"))
        .hasMessageContaining("spec.store.annotations");
    assertThatThrownBy(() ->
            manifests("resources: {}", "{storage: 's3://bucket/db', interval: often}")
                .topology(null))
        .hasMessageContainingAll("spec.backup", "interval");
  }

  @Test
  void aStoredTemplateGivesTheSamePod() {
    var settings =
        "annotations: {b: x, a: z}, resources: {requests: {cpu: 1.5}},"
            + " tolerations: [{operator: Exists, effect: NoExecute, tolerationSeconds: 30}]";
    var manifests = manifests(settings, "null");
    var server = manifests.topology(null).servers().getLast();
    var record =
        new ServerRecord(
            server.encode(),
            "claim",
            template(settings),
            ServerRecord.Trial.PROVEN,
            ServerRecord.Data.PRESENT);
    var stored = JSON.unmarshal(JSON.asJson(record), ServerRecord.class);
    assertThat(stored).isEqualTo(record);
    assertThat(JSON.asJson(manifests.pod(server, stored.template(), "", "")))
        .isEqualTo(JSON.asJson(manifests.pod(server, record.template(), "", "")));
  }

  @Test
  void theBackupScheduleReachesTheTopology() {
    assertThat(manifests("resources: {}", "null").topology(null).backup()).isEmpty();
    assertThat(
            manifests("resources: {}", "{storage: 's3://bucket/db', rate-limit: 0}")
                .topology(null)
                .backup())
        .isEqualTo(Map.of("storage", "s3://bucket/db", "rate-limit", "0"));
  }

  @Test
  void aPodThatOutlastsItsGracePeriodShowsADeadNode() {
    var deadline = Instant.parse("2030-01-01T00:00:00Z");
    var pod =
        new PodBuilder()
            .withNewMetadata()
            .withDeletionTimestamp("" + deadline)
            .endMetadata()
            .build();
    assertThat(Pods.isStuckTerminating(pod, deadline.plusSeconds(30))).isFalse();
    assertThat(Pods.isStuckTerminating(pod, deadline.plusSeconds(90))).isTrue();
  }

  @Test
  void aContainerThatHasCrashedStaysUpAfterAMinute() {
    var start = Instant.parse("2030-01-01T00:00:00Z");
    var status =
        "{name: cairn, started: true, restartCount: 1, state: {running: {startedAt: '%s'}}}"
            .formatted(start);
    var pod =
        JSON.unmarshal(
            "apiVersion: v1\nkind: Pod\nstatus: {containerStatuses: [" + status + "]}", Pod.class);
    assertThat(Pods.staysUp(pod, start.plusSeconds(30))).isFalse();
    assertThat(Pods.staysUp(pod, start.plusSeconds(90))).isTrue();
  }

  @Test
  void aStartLeavesTheModesOfTheVolumeAlone() {
    assertThat(pod("true").getSpec().getSecurityContext().getFsGroupChangePolicy())
        .isEqualTo("OnRootMismatch");
  }

  @Test
  void onlyAClusterWithoutTlsAllowsPlaintext() {
    var allowed = new EnvVar(PlaintextCheck.VARIABLE, "true", null);
    assertThat(pod("false").getSpec().getContainers().getFirst().getEnv()).contains(allowed);
    assertThat(pod("true").getSpec().getContainers().getFirst().getEnv()).doesNotContain(allowed);
  }

  @Test
  void aStoreHasAWatchdogThatCanKillIt() {
    var pod = pod("true").getSpec();
    var container = pod.getContainers().getFirst();
    assertThat(container.getEnv()).startsWith(new EnvVar("CAIRN_WATCHDOG", "on", null));
    assertThat(pod.getShareProcessNamespace()).isTrue();
    assertThat(container.getLivenessProbe().getTerminationGracePeriodSeconds())
        .isLessThan(pod.getTerminationGracePeriodSeconds());
  }

  private static Pod pod(String tls) {
    var yaml = JSON.asYaml(manifests("resources: {}", "null").cluster());
    var manifests =
        new Manifests(
            JSON.unmarshal(yaml.replaceFirst("tls: \\w+", "tls: " + tls), CairnCluster.class));
    return manifests.pod(
        manifests.topology(null).servers().getLast(), template("resources: {}"), "", "");
  }

  /// The requests and the limits of a store.
  private static String resources(String given) {
    var resources = template("resources: " + given).resources();
    return resources.getRequests() + " " + resources.getLimits();
  }

  private static Template template(String storeSettings) {
    var spec = manifests(storeSettings, "null").cluster().getSpec();
    return Template.wanted(spec, Server.Kind.STORE, "key = 1\n");
  }

  static Manifests manifests(String storeSettings, String backup) {
    var yaml =
        """
        apiVersion: cairn.dev/v1alpha1
        kind: CairnCluster
        metadata: {name: db, namespace: shop}
        spec:
          image: cairn
          roles: ""
          clusterDomain: cluster.local
          serviceAccountName: default
          env: [{name: KEY, valueFrom: {secretKeyRef: {name: s3, key: id}}}]
          backup: %s
          pd: {replicas: 1, config: "", nodeSelector: {}}
          store: {replicas: 3, config: "", nodeSelector: {}, %s}
          edge: {replicas: 0, config: "", nodeSelector: {}}
        """
            .formatted(backup, storeSettings);
    return new Manifests(JSON.unmarshal(yaml, CairnCluster.class));
  }
}
