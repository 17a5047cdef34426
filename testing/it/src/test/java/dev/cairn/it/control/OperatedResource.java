package dev.cairn.it.control;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.cairn.it.cluster.ExternalProgram;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.operator.CairnCluster;
import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.awaitility.core.ConditionTimeoutException;
import org.awaitility.core.ThrowingRunnable;
import org.jspecify.annotations.Nullable;

/// The example resource of the manual, and an operator process. A subclass stands in for the
/// kubelets, which act only while the test awaits something.
abstract class OperatedResource implements AutoCloseable {
  static final Path MANUAL = Path.of("../../docs/operate/kubernetes.md");
  private static final Duration POLL_INTERVAL = Duration.ofMillis(700);

  final KubernetesClient client;
  private final List<String> operatorOptions;
  private @Nullable ExternalProgram operator;

  /// Starts the API server, which the caller closes.
  ///
  /// @param hosts the file of all names that the operator can resolve
  OperatedResource(KubernetesApi api, Path hosts) throws IOException {
    api.start();
    client = api.client();
    operatorOptions =
        List.of("-Djdk.net.hosts.file=" + hosts, "-Dkubeconfig=" + api.operatorKubeconfig());
  }

  /// Brings the Pods' statuses up to date.
  abstract void syncPods();

  /// For the report of a failure.
  abstract String describePods();

  /// @param cairn the command line of a build
  final void startOperator(List<String> cairn) {
    var line = new ArrayList<>(cairn);
    line.addAll(1, operatorOptions);
    line.add("operator");
    operator = ExternalProgram.start(line.toArray(String[]::new));
  }

  /// Also deletes its Lease, so that the next one need not wait.
  final void killOperator() {
    if (operator != null) {
      operator.kill();
      operator.close();
      operator = null;
      client.leases().withName("cairn-operator").delete();
    }
  }

  /// Creates the resource, with this JSON merged into the example's spec.
  final void create(String spec) throws IOException {
    var json = client.getKubernetesSerialization();
    var example =
        json.unmarshal(Files.readString(MANUAL).split("```(yaml)?", -1)[1], ObjectNode.class);
    FakeApiObjects.mergeInto(
        example.withObjectProperty("spec").put("clusterDomain", "cairn.test"),
        json.unmarshal(spec, ObjectNode.class));
    client.raw(
        "/apis/cairn.dev/v1alpha1/namespaces/" + KubernetesApi.NAMESPACE + "/cairnclusters",
        "POST",
        example);
  }

  /// Merges this JSON into the resource's spec. Single quotes stand for double quotes, and
  /// backquotes for single ones.
  final void patch(String spec) {
    client
        .resources(CairnCluster.class)
        .withName("db")
        .patch(
            PatchContext.of(PatchType.JSON_MERGE),
            "{\"spec\": " + spec.replace('\'', '"').replace('`', '\'') + "}");
  }

  /// Waits until the operator reports this condition for the latest spec, and returns its message.
  final String await(String type, String status, String message) {
    return await(type, status, message, () -> {});
  }

  /// Like [#await(String, String, String)], but fails as soon as the invariant does.
  final String await(String type, String status, String message, Runnable invariant) {
    var found = new ArrayList<Condition>();
    poll(
        type + " " + status + " " + message,
        invariant,
        () -> {
          var cluster = client.resources(CairnCluster.class).withName("db").require();
          // After the read, so that the kubelet has seen every step before the condition.
          syncPods();
          assertThat(cluster.getStatus()).isNotNull();
          var conditions = cluster.getStatus().conditions();
          conditions.stream()
              .filter(condition ->
                  condition.getType().equals(type)
                      && condition.getStatus().equals(status)
                      && condition.getMessage().contains(message)
                      && condition
                          .getObservedGeneration()
                          .equals(cluster.getMetadata().getGeneration()))
              .forEach(found::add);
          assertThat(found).as("among %s", conditions).isNotEmpty();
        });
    return found.getLast().getMessage();
  }

  /// Waits until the assertion holds.
  final void await(String what, ThrowingRunnable assertion) {
    poll(
        what,
        () -> {},
        () -> {
          syncPods();
          assertion.run();
        });
  }

  private void poll(String what, Runnable invariant, ThrowingRunnable assertion) {
    try {
      RealCluster.awaiting(what)
          .atMost(RealCluster.DEADLINE.multipliedBy(2))
          .pollInterval(POLL_INTERVAL)
          .failFast(() -> {
            assertThat(operator == null || operator.isAlive()).as(this::operatorLog).isTrue();
            invariant.run();
          })
          .untilAsserted(assertion);
    } catch (ConditionTimeoutException e) {
      throw new AssertionError(operatorLog() + describePods() + "\n", e);
    }
  }

  private String operatorLog() {
    return operatorLog(60);
  }

  final String operatorLog(int lines) {
    return operator == null ? "" : "=== the operator\n" + operator.logTail(lines);
  }

  /// Fails if it does not exist.
  final Pod pod(String name) {
    var pod = client.pods().withName(name).get();
    assertThat(pod).as(name).isNotNull();
    return pod;
  }

  /// Deletes the Pod, and waits for its successor.
  final Pod deleteAndAwaitSuccessor(String name) {
    var old = pod(name).getMetadata().getUid();
    client.pods().withName(name).delete();
    await("another " + name, () -> assertThat(pod(name).getMetadata().getUid()).isNotEqualTo(old));
    return pod(name);
  }

  /// The Secret's files. Fails if it does not exist.
  final Map<String, String> secret(String name) {
    var secret = client.secrets().withName(name).get();
    assertThat(secret).as(name).isNotNull();
    var files = new HashMap<>(secret.getData());
    files.replaceAll((_, data) -> new String(Base64.getDecoder().decode(data), UTF_8));
    return files;
  }

  /// Creates the Secret, or replaces all its files.
  final void writeSecret(String name, Map<String, String> files) {
    var data = new HashMap<>(files);
    data.replaceAll((_, text) -> Base64.getEncoder().encodeToString(text.getBytes(UTF_8)));
    var old = client.secrets().withName(name).get();
    if (old == null) {
      var secret = new SecretBuilder().withNewMetadata().withName(name).endMetadata();
      client.resource(secret.withData(data).build()).create();
    } else {
      old.setData(data);
      client.resource(old).update();
    }
  }

  final void deleteSecretAndAwaitNewKey(String name, String file) {
    var old = secret(name).get(file);
    client.secrets().withName(name).delete();
    await("the Secret " + name, () -> assertThat(secret(name)).containsKey(file));
    assertThat(secret(name).get(file)).isNotEqualTo(old);
  }

  /// The image of each Pod, in the order of their names.
  final List<String> images() {
    return client.pods().list().getItems().stream().map(OperatedResource::image).toList();
  }

  static String image(Pod pod) {
    return pod.getSpec().getContainers().getFirst().getImage();
  }

  static String claim(Pod pod) {
    var claim = pod.getSpec().getVolumes().getFirst().getPersistentVolumeClaim();
    return claim == null ? "" : claim.getClaimName();
  }

  @Override
  public void close() {
    if (operator != null) {
      operator.close();
    }
    client.close();
  }
}
