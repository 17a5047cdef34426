package dev.cairn.it.control;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.cairn.cluster.cert.CertificateDirectory;
import dev.cairn.it.cluster.Command;
import dev.cairn.it.cluster.ExternalProgram;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.net.port.FreePorts;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/// etcd, kube-apiserver and some of Kubernetes' controllers, on loopback. The operator's
/// ClusterRole is not bound, so it has the permissions of release 0.3.
final class ApiServer implements KubernetesApi {
  private final List<ExternalProgram> programs = new ArrayList<>();
  private final int port = FreePorts.next();
  private final Path home;

  ApiServer(Path home) {
    this.home = home;
  }

  @Override
  public void start() throws IOException {
    for (var program : List.of("etcd", "kubectl", "kube-apiserver", "kube-controller-manager")) {
      assumeTrue(ExternalProgram.isInstalled(program), program + " is not installed");
    }
    var certificates = new CertificateDirectory(home);
    certificates.createAuthority(Duration.ofDays(1));
    certificates.issue("api", "api", List.of("127.0.0.1"), Duration.ofDays(1));
    var token = UUID.randomUUID().toString();
    Files.writeString(home.resolve("tokens"), token + ",admin,1,system:masters\n");
    var config = kubeconfig("admin", token);
    var etcd = "http://127.0.0.1:" + FreePorts.next();
    run(
        "etcd --data-dir=HOME/etcd --listen-client-urls=%s --advertise-client-urls=%s --listen-peer-urls=http://127.0.0.1:%d"
            .formatted(etcd, etcd, FreePorts.next()));
    run(
        """
        kube-apiserver --etcd-servers=%s --bind-address=127.0.0.1 --advertise-address=127.0.0.1 --secure-port=%d
        --endpoint-reconciler-type=none --tls-cert-file=HOME/api.pem --tls-private-key-file=HOME/api.key
        --token-auth-file=HOME/tokens --authorization-mode=RBAC --service-account-issuer=test
        --disable-admission-plugins=TaintNodesByCondition
        --service-account-key-file=HOME/api.pem --service-account-signing-key-file=HOME/api.key
        """
            .formatted(etcd, port));
    RealCluster.awaiting("the API server")
        .pollInterval(Duration.ofSeconds(2))
        .failFast(() ->
            programs.forEach(
                program -> assertThat(program.isAlive()).as(program.logTail(5)).isTrue()))
        .untilAsserted(() -> kubectl("get", "--raw=/readyz"));
    // Eviction by taints needs an index that the controller of DaemonSets creates.
    run(
        """
        kube-controller-manager --secure-port=0 --leader-elect=false --kubeconfig=%s
        --controllers=disruption,serviceaccount,pvc-protection,persistentvolume-binder,podgc,taint-eviction-controller,daemonset
        """
            .formatted(config));
    kubectl("create", "namespace", NAMESPACE);
    kubectl("label", "namespace", NAMESPACE, "pod-security.kubernetes.io/enforce=restricted");
    kubectl("apply", "--warnings-as-errors", "-f", MANIFESTS.toString());
    kubectl(
        "apply", "--warnings-as-errors", "--dry-run=server", "-k", "../../deploy/kubernetes-roles");
    kubectl("wait", "--for=condition=Established", "crd", "--all");
  }

  void startScheduler() {
    assumeTrue(ExternalProgram.isInstalled("kube-scheduler"), "kube-scheduler is not installed");
    run("kube-scheduler --secure-port=0 --leader-elect=false --kubeconfig=HOME/admin");
  }

  @Override
  public Path operatorKubeconfig() throws IOException {
    return kubeconfig("operator", kubectl("create", "token", "cairn-operator").strip());
  }

  @Override
  public KubernetesClient client() {
    return new KubernetesClientBuilder()
        .withConfig(Config.fromKubeconfig(home.resolve("admin").toFile()))
        .build();
  }

  String kubectl(String... arguments) {
    var line =
        new ArrayList<>(
            List.of(
                "kubectl",
                "--kubeconfig=" + home.resolve("admin"),
                "--cache-dir=" + home.resolve("cache")));
    line.addAll(List.of(arguments));
    return Command.run(line, "").checkedOutput();
  }

  private Path kubeconfig(String name, String token) throws IOException {
    return Files.writeString(
        home.resolve(name),
        """
        apiVersion: v1
        kind: Config
        current-context: test
        contexts: [{name: test, context: {cluster: test, user: test, namespace: %s}}]
        clusters: [{name: test, cluster: {server: "https://127.0.0.1:%d", certificate-authority: %s/ca.pem}}]
        users: [{name: test, user: {token: "%s"}}]
        """
            .formatted(NAMESPACE, port, home, token));
  }

  private void run(String line) {
    programs.add(
        ExternalProgram.start(line.replace("HOME", home.toString()).strip().split("\\s+", -1)));
  }

  @Override
  public void close() {
    programs.reversed().forEach(ExternalProgram::close);
  }
}
