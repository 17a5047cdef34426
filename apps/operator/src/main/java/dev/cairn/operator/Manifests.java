package dev.cairn.operator;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.cairn.backup.schedule.BackupSchedule;
import dev.cairn.base.config.ConfigSource;
import dev.cairn.base.config.DurationText;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.cluster.cert.CertificateDirectory;
import dev.cairn.cluster.control.Encryption;
import dev.cairn.cluster.control.TomlText;
import dev.cairn.cluster.control.Topology;
import dev.cairn.cluster.plan.Server;
import dev.cairn.net.access.PlaintextCheck;
import dev.cairn.rpc.channel.HostPort;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.LabelSelectorBuilder;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodAffinityTermBuilder;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodSpecBuilder;
import io.fabric8.kubernetes.api.model.Probe;
import io.fabric8.kubernetes.api.model.ProbeBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.api.model.TopologySpreadConstraint;
import io.fabric8.kubernetes.api.model.TopologySpreadConstraintBuilder;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudgetBuilder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.tomlj.TomlTable;

/// Builds the Kubernetes objects of one cluster.
record Manifests(CairnCluster cluster) {
  static final String CLUSTER = "cairn.dev/cluster";
  static final String REMOVED = "cairn.dev/removed";
  static final String IDENTITY = "cairn.dev/server";
  static final String BOOTSTRAP = "cairn.dev/bootstrap";
  static final String EVICTING = "cairn.dev/evicting";
  static final String FILES = "cairn.dev/files";
  static final String REVISION = "cairn.dev/revision";
  static final String CONTAINER = "cairn";
  static final String CONFIG_FILE = "config.toml";
  static final String RECORD_FILE = "record.json";
  static final String WATCHDOG_VARIABLE = "CAIRN_WATCHDOG";
  private static final String KIND = "cairn.dev/kind";
  static final String HOME = "/cairn";
  private static final int HTTP_PORT = 8379;
  private static final long USER = 1000;
  private static final List<String> COMMAND_WITHOUT_VOLUME =
      List.of("bash", "-c", "PATH=$PATH:/opt/cairn; exec cairn \"$@\"", "cairn");
  private static final int OWNER_AND_GROUP_READ = 0b100_100_000;
  private static final int STARTUP_PROBES = 300;

  /// 30 days, since the time to encrypt or decrypt a server's files depends on their size.
  private static final int CONVERSION_STARTUP_PROBES = 1_296_000;

  /// The Secret of [MasterKeys].
  String keySecretName() {
    return name() + "-keys-in-use";
  }

  /// The Secret of [BackupKeys].
  String backupKeySecretName() {
    return name() + "-backup-keys";
  }

  boolean isOwn(HasMetadata object) {
    return name().equals(object.getMetadata().getLabels().get(CLUSTER));
  }

  String name() {
    return cluster.getMetadata().getName();
  }

  Topology topology(@Nullable CertificateDirectory certificates) {
    var spec = cluster.getSpec();
    var servers = new HashMap<Server, Map<String, String>>();
    for (var kind : Server.Kind.values()) {
      var settings =
          TomlText.flatten(toml("spec." + label(kind) + ".config", spec.servers(kind).config()));
      for (var name : names(kind)) {
        // A subdirectory, because a volume may have lost+found.
        servers.put(
            new Server(
                kind,
                name,
                address(kind, name),
                switch (kind) {
                  case PD -> 2380;
                  case STORE, EDGE -> 20_180;
                  case HTTP -> 8380;
                },
                "volume/data",
                certificates == null ? "" : certificates.fingerprint()),
            settings);
      }
    }
    return new Topology(
        servers,
        toml("spec.roles", spec.roles()),
        backup(),
        certificates,
        Encryption.NONE,
        httpNames(),
        Objects.requireNonNullElse(spec.leaderZone(), ""));
  }

  /// The names of [#httpService] as clients write them, and those of the resource.
  private List<String> httpNames() {
    var inNamespace = httpServiceName() + "." + cluster.getMetadata().getNamespace();
    var own =
        Stream.of(
            httpServiceName(),
            inNamespace,
            inNamespace + ".svc",
            inNamespace + ".svc." + cluster.getSpec().clusterDomain());
    return Stream.concat(own, cluster.getSpec().httpServers().names().stream()).toList();
  }

  private String httpServiceName() {
    return name() + "-http";
  }

  /// Checked here, so that a mistake is reported also while PD is down.
  private Map<String, String> backup() {
    var given = cluster.getSpec().backup();
    if (given == null) {
      return Map.of();
    }
    var keys = new HashMap<>(given);
    if (keys.remove(BackupKeys.FIELD) != null && keys.containsKey("key-file")) {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID, "spec.backup: set either key-secret or key-file");
    }
    try {
      var _ = BackupSchedule.parse(keys);
    } catch (CairnException e) {
      throw new CairnException(ErrorCode.CONFIG_INVALID, "spec.backup: " + e.getMessage(), e);
    }
    return keys;
  }

  boolean isWanted(String server) {
    return Arrays.stream(Server.Kind.values()).anyMatch(kind -> names(kind).contains(server));
  }

  List<String> pdAddresses() {
    return names(Server.Kind.PD).stream()
        .map(name -> address(Server.Kind.PD, name).toString())
        .toList();
  }

  private List<String> names(Server.Kind kind) {
    return IntStream.range(0, cluster.getSpec().replicas(kind))
        .mapToObj(i -> name() + "-" + label(kind) + "-" + i)
        .toList();
  }

  private HostPort address(Server.Kind kind, String server) {
    var host =
        String.join(
            ".",
            server,
            name(),
            cluster.getMetadata().getNamespace(),
            "svc",
            cluster.getSpec().clusterDomain());
    return new HostPort(
        host,
        switch (kind) {
          case PD -> 2379;
          case STORE, EDGE -> 20_160;
          case HTTP -> HTTP_PORT;
        });
  }

  Service service() {
    return new ServiceBuilder()
        .withMetadata(owned(name()).build())
        .withNewSpec()
        .withClusterIP("None")
        .withPublishNotReadyAddresses(true)
        .addToSelector(CLUSTER, name())
        .endSpec()
        .build();
  }

  /// Spreads connections over the ready HTTP servers.
  Service httpService() {
    return new ServiceBuilder()
        .withMetadata(owned(httpServiceName()).build())
        .withNewSpec()
        .withSelector(selector(Server.Kind.HTTP).getMatchLabels())
        .addNewPort()
        .withName("https")
        .withProtocol("TCP")
        .withPort(HTTP_PORT)
        .endPort()
        .endSpec()
        .build();
  }

  /// `maxUnavailable` does not work for Pods without a scalable owner.
  PodDisruptionBudget budget(Server.Kind kind, int installed) {
    return new PodDisruptionBudgetBuilder()
        .withMetadata(owned(name() + "-" + label(kind)).build())
        .withNewSpec()
        .withMinAvailable(new IntOrString(Math.max(0, installed - 1)))
        .withSelector(selector(kind))
        .endSpec()
        .build();
  }

  /// It has no owner, so it outlasts the resource.
  PersistentVolumeClaim claim(Server server, Map<String, String> annotations) {
    var servers = cluster.getSpec().servers(server.kind());
    return new PersistentVolumeClaimBuilder()
        .withMetadata(
            unowned().withGenerateName(server.name() + "-").withAnnotations(annotations).build())
        .withNewSpec()
        .withAccessModes("ReadWriteOnce")
        .withStorageClassName(servers.storageClassName())
        .withNewResources()
        .addToRequests("storage", new Quantity(servers.storage()))
        .endResources()
        .endSpec()
        .build();
  }

  static Secret secret(ObjectMetaBuilder metadata, Map<String, String> files) {
    var secret = new SecretBuilder().withMetadata(metadata.build());
    files.forEach((name, text) ->
        secret.addToData(name, Base64.getEncoder().encodeToString(text.getBytes(UTF_8))));
    return secret.build();
  }

  static Map<String, String> files(Secret secret) {
    var files = new HashMap<>(secret.getData());
    files.replaceAll((_, data) -> new String(Base64.getDecoder().decode(data), UTF_8));
    return files;
  }

  ConfigMap config(Server server, String config, String record) {
    return new ConfigMapBuilder()
        .withMetadata(owned(server.name()).build())
        .addToData(CONFIG_FILE, config)
        .addToData(RECORD_FILE, record)
        .build();
  }

  Pod pod(Server server, Template template, String claim, String pdFlag) {
    var keys = KeySettings.of(template);
    var pod =
        new PodSpecBuilder()
            .withHostname(server.name())
            .withSubdomain(name())
            .withServiceAccountName(template.serviceAccountName())
            .withAutomountServiceAccountToken(false)
            .withTerminationGracePeriodSeconds(120L)
            .withNodeSelector(template.nodeSelector())
            .withTolerations(template.tolerations())
            .withTopologySpreadConstraints(zoneSpread(server.kind()))
            .withContainers(container(server, template, keys, pdFlag));
    pod.withNewSecurityContext()
        .withRunAsNonRoot(true)
        .withRunAsUser(USER)
        .withFsGroup(USER)
        // Otherwise each start would visit every file, and give the group access to it.
        .withFsGroupChangePolicy("OnRootMismatch")
        .withNewSeccompProfile()
        .withType("RuntimeDefault")
        .endSeccompProfile()
        .endSecurityContext();
    var sameNode =
        new PodAffinityTermBuilder()
            .withTopologyKey("kubernetes.io/hostname")
            .withLabelSelector(selector(server.kind()))
            .build();
    pod.withNewAffinity()
        .withNewPodAntiAffinity()
        .withRequiredDuringSchedulingIgnoredDuringExecution(sameNode)
        .endPodAntiAffinity()
        .endAffinity();
    if (!server.isHttp()) {
      pod.addNewVolume().withName("volume").withNewPersistentVolumeClaim(claim, false).endVolume();
    }
    pod.addNewVolume()
        .withName("tls")
        .withNewSecret()
        .withSecretName(server.name())
        .withDefaultMode(OWNER_AND_GROUP_READ)
        .endSecret()
        .endVolume();
    pod.addNewVolume()
        .withName("config")
        .withNewConfigMap()
        .withName(server.name())
        .endConfigMap()
        .endVolume();
    if (server.isStore()) {
      addWatchdog(pod);
    }
    if (keys.hasKeyFile()) {
      mountKeys(pod, Encryption.KEY_DIRECTORY, keySecretName());
    }
    if (template.annotations().containsKey(BackupKeys.ANNOTATION)) {
      mountKeys(pod, BackupKeys.DIRECTORY, backupKeySecretName());
    }

    return new PodBuilder()
        .withMetadata(
            owned(server.name())
                .addToLabels(KIND, label(server.kind()))
                .addToAnnotations(template.annotations())
                .build())
        .withSpec(pod.build())
        .build();
  }

  private static void mountKeys(PodSpecBuilder pod, String directory, String secret) {
    pod.addNewVolume()
        .withName(directory)
        .withNewSecret()
        .withSecretName(secret)
        .withDefaultMode(OWNER_AND_GROUP_READ)
        .endSecret()
        .endVolume();
    pod.editFirstContainer()
        .addNewVolumeMount()
        .withName(directory)
        .withMountPath(HOME + "/" + directory)
        .endVolumeMount()
        .endContainer();
  }

  /// A preference, because a requirement would exclude nodes without a zone, and could keep a Pod
  /// out of the zone that has its volume.
  private TopologySpreadConstraint zoneSpread(Server.Kind kind) {
    return new TopologySpreadConstraintBuilder()
        .withTopologyKey(Nodes.ZONE)
        .withMaxSkew(1)
        .withWhenUnsatisfiable("ScheduleAnyway")
        .withLabelSelector(selector(kind))
        .build();
  }

  private Container container(Server server, Template template, KeySettings keys, String pdFlag) {
    int startupProbes = keys.mayConvertFiles() ? CONVERSION_STARTUP_PROBES : STARTUP_PROBES;
    var container =
        new ContainerBuilder()
            .withName(CONTAINER)
            .withImage(template.image())
            .withWorkingDir(HOME)
            .withCommand(server.isHttp() ? COMMAND_WITHOUT_VOLUME : VolumeGuard.COMMAND)
            .withArgs(server.command(), "--config=config/" + CONFIG_FILE, pdFlag)
            .withEnv(template.env())
            .withResources(template.resources())
            .withTerminationMessagePolicy("FallbackToLogsOnError")
            .withReadinessProbe(probe(server, "/ready?level=full", 3))
            .withStartupProbe(probe(server, "/livez", startupProbes))
            .withLivenessProbe(probe(server, "/livez", 30));
    container
        .withNewSecurityContext()
        .withAllowPrivilegeEscalation(false)
        .withNewCapabilities()
        .withDrop("ALL")
        .endCapabilities()
        .endSecurityContext();
    if (!cluster.getSpec().tls()) {
      // Pods never listen on loopback, so `tls: false` is the user's permission.
      container.addNewEnv().withName(PlaintextCheck.VARIABLE).withValue("true").endEnv();
    }
    var volumes = new ArrayList<>(List.of("tls", "config"));
    if (!server.isHttp()) {
      container.addToEnv(VolumeGuard.variable());
      volumes.addFirst("volume");
    } else {
      // The Service sends connections to a deleted Pod for a moment.
      container
          .withNewLifecycle()
          .withNewPreStop()
          .withNewExec()
          .withCommand("sleep", "5")
          .endExec()
          .endPreStop()
          .endLifecycle();
    }
    for (var volume : volumes) {
      container
          .addNewVolumeMount()
          .withName(volume)
          .withMountPath(HOME + "/" + volume)
          .endVolumeMount();
    }
    return container.build();
  }

  /// The watchdog kills a frozen store. A liveness probe that was as quick would also fail under
  /// overload, so the probe remains for a container that is frozen with its watchdog.
  private static void addWatchdog(PodSpecBuilder pod) {
    // As process 1, the store could not be killed from within its container.
    pod.withShareProcessNamespace(true)
        .editFirstContainer()
        // First, so that a variable in the spec replaces it.
        .addToEnv(0, new EnvVar(WATCHDOG_VARIABLE, "on", null))
        .editLivenessProbe()
        // A frozen store does not react to SIGTERM.
        .withTerminationGracePeriodSeconds(10L)
        .endLivenessProbe()
        .endContainer();
  }

  private Probe probe(Server server, String path, int failures) {
    return new ProbeBuilder()
        .withPeriodSeconds(2)
        .withTimeoutSeconds(5)
        .withFailureThreshold(failures)
        .withNewHttpGet()
        .withPath(path)
        .withPort(new IntOrString(server.isPd() ? server.address().port() : server.secondPort()))
        .withScheme(cluster.getSpec().tls() ? "HTTPS" : "HTTP")
        .endHttpGet()
        .build();
  }

  ObjectMetaBuilder unowned() {
    return new ObjectMetaBuilder()
        .withNamespace(cluster.getMetadata().getNamespace())
        .addToLabels(CLUSTER, name());
  }

  ObjectMetaBuilder owned(String name) {
    return unowned()
        .withName(name)
        .addNewOwnerReference()
        .withApiVersion(cluster.getApiVersion())
        .withKind(cluster.getKind())
        .withName(name())
        .withUid(cluster.getMetadata().getUid())
        .withController(true)
        .endOwnerReference();
  }

  private LabelSelector selector(Server.Kind kind) {
    return new LabelSelectorBuilder()
        .addToMatchLabels(CLUSTER, name())
        .addToMatchLabels(KIND, label(kind))
        .build();
  }

  /// Empty if the object lacks it.
  static String annotation(HasMetadata object, String name) {
    return object.getMetadata().getAnnotations().getOrDefault(name, "");
  }

  static String label(Server.Kind kind) {
    return kind.name().toLowerCase(Locale.ROOT);
  }

  static Duration duration(String field, String text) {
    try {
      return DurationText.parse(text);
    } catch (IllegalArgumentException e) {
      throw new CairnException(ErrorCode.CONFIG_INVALID, field + " must be " + e.getMessage(), e);
    }
  }

  private static TomlTable toml(String field, String text) {
    return ((ConfigSource.Document) ConfigSource.toml(field, text)).root();
  }
}
