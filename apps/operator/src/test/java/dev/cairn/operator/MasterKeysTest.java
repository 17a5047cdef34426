package dev.cairn.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.cluster.control.Encryption;
import dev.cairn.cluster.plan.Server;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class MasterKeysTest {
  private static final KubernetesSerialization JSON = new KubernetesSerialization();
  private static final Manifests MANIFESTS = ManifestsTest.manifests("storage: 1Gi", "null");
  private static final Server STORE = MANIFESTS.topology(null).servers().getLast();
  private static final Map<String, String> ENTRIES =
      Map.of("a", "a1".repeat(32), "b", "b2".repeat(32) + "\r\n", "short", "c3".repeat(31));
  private static final String AES = "aes256-ctr";
  private static final String A = "{secret: {name: keys, key: a}}";
  private static final String B = "{secret: {name: keys, key: b}}";
  private static final String KMS = "{kms: {keyId: alias/db, region: eu-west-1, endpoint: ''}}";
  private static final String NONE = "null";

  @Test
  void aMistakeNamesItsCauseAndNotTheKey() {
    assertThatThrownBy(() -> resolve(AES, "{secret: {name: absent, key: a}}", NONE))
        .hasMessageContaining("spec.encryption.masterKey: the Secret absent does not exist");
    assertThatThrownBy(() -> resolve(AES, A, "{secret: {name: keys, key: x}}"))
        .hasMessageContaining("previousMasterKey: the Secret keys has no entry 'x'");
    assertThatThrownBy(() -> resolve(AES, "{secret: {name: keys, key: short}}", NONE))
        .hasMessageContaining("'short' of the Secret keys is malformed")
        .hasMessageNotContaining("c3c3");
    assertThatThrownBy(() -> resolve(AES, "{}", NONE)).hasMessageContaining("'secret' or 'kms'");
    assertThatThrownBy(() -> resolve(AES + "\ndataKeyRotationPeriod: weekly", A, NONE))
        .hasMessageContaining("dataKeyRotationPeriod must be a duration");
  }

  @Test
  void aPodWithoutEncryptionKeepsItsVolumesAndProbe() {
    var pod = pod(Encryption.NONE);
    assertThat(volumes(pod)).containsExactly("volume", "tls", "config");
    assertThat(startupLimit(pod)).hasMinutes(10);
  }

  @Test
  void aPodHasTimeToConvertItsFilesInBothDirections() {
    for (var method : List.of(AES, Encryption.PLAINTEXT)) {
      assertThat(startupLimit(pod(resolve(method, A, NONE)))).hasDays(30);
      assertThat(startupLimit(pod(resolve(method, KMS, NONE)))).hasDays(30);
    }
  }

  @Test
  void aPodMountsTheCopyOnlyForAKeyFromASecret() {
    assertThat(volumes(pod(resolve(AES, KMS, NONE)))).doesNotContain("keys");
    var rotation = resolve(AES, KMS, A);
    assertThat(pod(rotation).getSpec().getVolumes().getLast().getSecret().getSecretName())
        .isEqualTo("db-keys-in-use");
    assertThat(JSON.asJson(List.of(pod(rotation), template(rotation)))).doesNotContain("a1a1");
  }

  @Test
  void aTemplateNamesTheKeyThatItsServerWillReport() {
    assertThat(List.of(resolve(AES, A, B), resolve(AES, KMS, A), resolve("plaintext", A, NONE)))
        .allSatisfy(each ->
            assertThat(KeySettings.of(template(each)).masterKeyId()).isEqualTo(each.masterKeyId()));
  }

  @Test
  void theKeyOfAVolumeCannotBeLeftOut() {
    var keys = VolumeKeys.add("", id(A));
    check(keys, resolve(AES, B, A));
    check(keys, resolve("plaintext", A, NONE));
    assertThatThrownBy(() -> check(keys, resolve(AES, B, NONE)))
        .hasMessageContainingAll(id(A), "previousMasterKey", "the Secret copies has a copy");
    assertThatThrownBy(() -> check(keys, Encryption.NONE)).hasMessageContaining("method plaintext");
  }

  @Test
  void anUnfinishedRotationCanBeReversedButNotFollowedByAnother() {
    var keys = VolumeKeys.add(id(A), id(B));
    check(keys, resolve(AES, A, B));
    for (var previous : List.of(A, B)) {
      assertThatThrownBy(() -> check(keys, resolve(AES, KMS, previous)))
          .hasMessageContaining("keep both keys");
    }
  }

  private static void check(String keys, Encryption wanted) {
    var claim = MANIFESTS.claim(STORE, Map.of(VolumeKeys.ANNOTATION, keys));
    VolumeKeys.check(new Installation(STORE, "claim", claim, null, null, true), wanted, "copies");
  }

  private static String id(String key) {
    return resolve(AES, key, NONE).masterKeyId();
  }

  private static Encryption resolve(String method, String key, String previous) {
    var yaml = "method: %s\nmasterKey: %s\npreviousMasterKey: %s".formatted(method, key, previous);
    var secret = Manifests.secret(MANIFESTS.unowned(), ENTRIES);
    return MasterKeys.resolve(
        JSON.unmarshal(yaml, CairnCluster.EncryptionSpec.class),
        name -> Optional.of(secret).filter(_ -> name.equals("keys")));
  }

  private static Template template(Encryption encryption) {
    var config = MANIFESTS.topology(null).withEncryption(encryption).config(STORE, "0.0.0.0");
    return Template.wanted(MANIFESTS.cluster().getSpec(), STORE.kind(), config);
  }

  private static Pod pod(Encryption encryption) {
    return MANIFESTS.pod(STORE, template(encryption), "claim", "");
  }

  private static List<String> volumes(Pod pod) {
    return pod.getSpec().getVolumes().stream().map(Volume::getName).toList();
  }

  private static Duration startupLimit(Pod pod) {
    var probe = pod.getSpec().getContainers().getFirst().getStartupProbe();
    return Duration.ofSeconds(probe.getPeriodSeconds()).multipliedBy(probe.getFailureThreshold());
  }
}
