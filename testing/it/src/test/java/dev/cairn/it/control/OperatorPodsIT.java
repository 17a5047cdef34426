package dev.cairn.it.control;

import static dev.cairn.it.control.OperatedResource.claim;
import static dev.cairn.it.control.OperatedResource.image;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The operator's Pods, with a real API server and scheduler, and without Cairn's servers.
@Tag("soak")
final class OperatorPodsIT {
  private static final List<String> MEMBERS = List.of("db-pd-0", "db-pd-1", "db-pd-2");
  private static final PodStatusPatch CRASHING = PodStatusPatch.crashing(3, 1);

  @Test
  void placesPodsAndKeepsEachMistakeToOne(@TempDir Path home) throws Exception {
    try (var api = new ApiServer(home.resolve("api"));
        var cluster = new ScriptedResource(api, home)) {
      api.startScheduler();
      addNodesAndVolumes(api, home);
      cluster.startOperator(Builds.current());
      spreadsOverZonesWithTheGivenSettings(cluster);
      replacesPodsWhileTheResourceIsInvalid(cluster);
      keepsAWrongImageToOnePod(cluster);
      keepsARefusedPodFromStoppingOthers(cluster, api);
      bringsARemedyToAllWhenAllFail(cluster);
      foundsAnEmptyPdOnlyOnRequest(cluster);
      updatesAPodOnRequest(cluster, api);
    }
  }

  /// Zone a has the most and the largest nodes. Zone c needs a toleration.
  private static void addNodesAndVolumes(ApiServer api, Path home) throws IOException {
    var objects = new StringBuilder();
    for (var node : List.of("a1", "a2", "a3", "b1", "c1")) {
      objects.append(
          """
          ---
          apiVersion: v1
          kind: Node
          metadata:
            name: NAME
            labels: {kubernetes.io/hostname: NAME, topology.kubernetes.io/zone: %s}
          spec: {taints: [%s]}
          status: {allocatable: {cpu: "8", memory: %s, pods: "10"}}
          ---
          apiVersion: v1
          kind: PersistentVolume
          metadata: {name: NAME}
          spec:
            accessModes: [ReadWriteOnce]
            capacity: {storage: 20Gi}
            csi: {driver: none.cairn.test, volumeHandle: NAME}
          ---
          apiVersion: v1
          kind: PersistentVolume
          metadata: {name: NAME-spare}
          spec:
            accessModes: [ReadWriteOnce]
            capacity: {storage: 20Gi}
            csi: {driver: none.cairn.test, volumeHandle: NAME-spare}
          """
              .replace("NAME", node)
              .formatted(
                  node.charAt(0),
                  node.equals("c1") ? "{key: database, effect: NoSchedule}" : "",
                  node.startsWith("a") ? "64Gi" : "8Gi"));
    }
    api.kubectl("create", "-f", Files.writeString(home.resolve("nodes.yaml"), objects).toString());
  }

  private static void spreadsOverZonesWithTheGivenSettings(ScriptedResource cluster)
      throws IOException {
    cluster.create(
        """
        {"image": "v1",
         "pd": {"storageClassName": "absent",
                "tolerations": [{"key": "database", "operator": "Exists"}],
                "annotations": {"example.com/team": "shop"},
                "resources": {"requests": {"cpu": 2}}}}
        """);
    correctTheStorageClass(cluster);
    awaitAllProven(cluster, "v1");
    assertThat(MEMBERS)
        .map(name -> cluster.pod(name).getSpec().getNodeName().charAt(0))
        .containsExactlyInAnyOrder('a', 'b', 'c');
    var pod = cluster.pod("db-pd-0");
    assertThat(pod.getMetadata().getAnnotations()).containsEntry("example.com/team", "shop");
    var resources = pod.getSpec().getContainers().getFirst().getResources();
    assertThat(resources.getLimits()).isEqualTo(Map.of("memory", new Quantity("1Gi")));
    assertThat(resources.getRequests()).containsEntry("cpu", new Quantity("2"));
  }

  private static void correctTheStorageClass(ScriptedResource cluster) {
    cluster.await("three Pods", () -> assertThat(cluster.images()).hasSize(3));
    cluster.patch("{'pd': {'storageClassName': null}}");
    cluster.await("Ready", "False", "Unschedulable");
    cluster.client.persistentVolumeClaims().delete();
  }

  private static void replacesPodsWhileTheResourceIsInvalid(ScriptedResource cluster) {
    assertThatThrownBy(() -> cluster.patch("{'backup': {'interval': '1h'}}"))
        .hasMessageContaining("spec.backup.storage");
    cluster.patch("{'image': 'v2', 'pd': {'config': 'not TOML'}}");
    cluster.await("Blocked", "True", "spec.pd.config");
    assertThat(image(cluster.deleteAndAwaitSuccessor("db-pd-1"))).isEqualTo("v1");

    cluster.patch("{'roles': 'app = `nobody`', 'pd': {'config': ''}}");
    cluster.await("Blocked", "True", "the role of 'app'");
    var pod = cluster.deleteAndAwaitSuccessor("db-pd-2");
    assertThat(image(pod)).isEqualTo("v1");
    assertThat(pod.getMetadata().getAnnotations()).containsEntry("cairn.dev/has-data", "true");
    cluster.patch("{'image': 'v1', 'roles': ''}");
    awaitAllProven(cluster, "v1");
  }

  /// The member that crashes first takes the change. Then one crashes, and one is deleted.
  private static void keepsAWrongImageToOnePod(ScriptedResource cluster) {
    var config = config(cluster, "db-pd-0");
    cluster.patch("{'image': 'wrong', 'pd': {'config': 'no-such-key = 1'}}");
    crash(cluster, "db-pd-2");
    cluster.await("Ready", "False", "db-pd-2: failing: ErrImagePull");
    crash(cluster, "db-pd-0");
    cluster.await("Ready", "False", "db-pd-0: failing: CrashLoopBackOff");
    assertThat(image(cluster.deleteAndAwaitSuccessor("db-pd-1"))).isEqualTo("v1");
    cluster.killOperator();
    cluster.startOperator(Builds.current());
    assertThat(image(cluster.deleteAndAwaitSuccessor("db-pd-0"))).isEqualTo("v1");
    assertThat(config(cluster, "db-pd-0")).isEqualTo(config);
    assertThat(cluster.serversThatHad(pod -> image(pod).equals("wrong"))).isOne();

    cluster.patch("{'image': 'v1', 'pd': {'config': ''}}");
    cluster.follow(OperatorPodsIT::byImage);
    awaitAllProven(cluster, "v1");
    assertThat(config(cluster, "db-pd-2")).doesNotContain("no-such-key");
  }

  private static void keepsARefusedPodFromStoppingOthers(ScriptedResource cluster, ApiServer api) {
    cluster.patch("{'serviceAccountName': 'absent'}");
    crash(cluster, "db-pd-0");
    cluster.await("Degraded", "True", "db-pd-0 has no Pod");
    cluster.await("Blocked", "True", "absent");
    var successor = cluster.deleteAndAwaitSuccessor("db-pd-1");
    assertThat(successor.getSpec().getServiceAccountName()).isEqualTo("default");

    api.kubectl("delete", "secret", "db-pd-0");
    cluster.patch("{'serviceAccountName': 'default'}");
    cluster.follow(_ -> PodStatusPatch.READY);
    awaitAllProven(cluster, "v1");
    assertThat(cluster.client.secrets().withName("db-pd-0").get()).isNotNull();
  }

  /// A member with the remedy is ready only once a second one has it.
  private static void bringsARemedyToAllWhenAllFail(ScriptedResource cluster) {
    cluster.follow(pod -> {
      if (!image(pod).equals("remedy")) {
        return CRASHING;
      }
      long repaired = cluster.serversThatHad(other -> image(other).equals("remedy"));
      return repaired >= 2 ? PodStatusPatch.READY : PodStatusPatch.UNREADY;
    });
    cluster.patch("{'image': 'no-remedy'}");
    cluster.await("an attempt", () -> assertThat(cluster.images()).contains("no-remedy"));
    cluster.deleteAndAwaitSuccessor("db-pd-2");
    cluster.patch("{'image': 'remedy'}");
    awaitAllProven(cluster, "remedy");
    assertThat(cluster.serversThatHad(pod -> image(pod).equals("no-remedy"))).isOne();
  }

  /// With a store's claim, the cluster does not count as new.
  private static void foundsAnEmptyPdOnlyOnRequest(ScriptedResource cluster) {
    var claims = MEMBERS.stream().map(name -> claim(cluster.pod(name))).toList();
    var template = cluster.client.persistentVolumeClaims().withName(claims.getFirst()).require();
    var store =
        new PersistentVolumeClaimBuilder()
            .withNewMetadata()
            .withName("store")
            .withLabels(template.getMetadata().getLabels())
            .addToAnnotations(
                "cairn.dev/server", "STORE db-store-9 db-store-9:20160 20180 ca volume/data")
            .endMetadata()
            .withNewSpecLike(template.getSpec())
            .withVolumeName(null)
            .withStorageClassName("absent")
            .endSpec()
            .build();
    cluster.client.resource(store).create();
    cluster.follow(
        pod -> claims.contains(claim(pod)) ? PodStatusPatch.crashing(1, 86) : PodStatusPatch.READY);
    cluster.patch("{'replace': ['%s', '%s']}".formatted(claims.get(0), claims.get(1)));
    cluster.await("Blocked", "True", "add " + claims.get(2) + " to spec.replace");
    assertThat(MEMBERS).map(name -> claim(cluster.pod(name))).isEqualTo(claims);

    cluster.patch("{'replace': ['" + String.join("', '", claims) + "']}");
    awaitAllProven(cluster, "remedy");
    assertThat(MEMBERS)
        .map(cluster::pod)
        .allSatisfy(pod -> {
          assertThat(claim(pod)).isNotIn(claims);
          assertThat(pod.getSpec().getContainers().getFirst().getArgs().getLast())
              .startsWith("--initial-cluster=");
        });
  }

  private static void updatesAPodOnRequest(ScriptedResource cluster, ApiServer api) {
    cluster.follow(_ -> PodStatusPatch.UNREADY);
    cluster.patch("{'image': 'v3'}");
    cluster.await("Ready", "False", "");
    api.kubectl("annotate", "pod", "db-pd-1", "cairn.dev/update=true");
    cluster.await(
        "the update", () -> assertThat(cluster.images()).containsExactly("remedy", "v3", "remedy"));
  }

  private static void crash(ScriptedResource cluster, String name) {
    cluster.follow(
        pod -> isNamed(pod, name) && !image(pod).equals("wrong") ? CRASHING : byImage(pod));
  }

  private static PodStatusPatch byImage(Pod pod) {
    return image(pod).equals("wrong") ? PodStatusPatch.NO_IMAGE : PodStatusPatch.READY;
  }

  private static boolean isNamed(Pod pod, String name) {
    return pod.getMetadata().getName().equals(name);
  }

  /// Waits until all Pods are ready with this image, and the operator has recorded that.
  private static void awaitAllProven(ScriptedResource cluster, String image) {
    cluster.await(
        "three members with " + image,
        () -> {
          assertThat(cluster.images()).containsExactly(image, image, image);
          for (var name : MEMBERS) {
            assertThat(cluster.pod(name).getStatus().getConditions())
                .anyMatch(
                    each -> each.getType().equals("Ready") && each.getStatus().equals("True"));
            assertThat(cluster.pod(name).getMetadata().getAnnotations())
                .containsEntry("cairn.dev/has-data", "true");
            assertThat(
                    cluster
                        .client
                        .configMaps()
                        .withName(name)
                        .require()
                        .getData()
                        .get("record.json"))
                .contains("PROVEN");
          }
        });
  }

  private static String config(ScriptedResource cluster, String server) {
    return cluster.client.configMaps().withName(server).require().getData().get("config.toml");
  }
}
