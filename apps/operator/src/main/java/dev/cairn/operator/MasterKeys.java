package dev.cairn.operator;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.cluster.control.Encryption;
import dev.cairn.cluster.control.MasterKey;
import dev.cairn.operator.CairnCluster.EncryptionSpec;
import dev.cairn.operator.CairnCluster.KeySource;
import io.fabric8.kubernetes.api.model.Secret;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Delivers the master keys of the resource. Pods mount a copy of them, which outlasts the resource
/// as its data does. So they can restart whatever happens to the user's Secrets.
record MasterKeys(ServerObjects objects) {
  /// What the resource asks for. Throws [CairnException] with CONFIG_INVALID if a key is missing or
  /// malformed, or if a volume may need another one.
  Encryption load() {
    var manifests = objects.manifests();
    var wanted = resolve(manifests.cluster().getSpec().encryption(), objects::secret);
    objects.read().installations().stream()
        .filter(each -> manifests.isWanted(each.server().name()) && !each.isLost())
        .forEach(each -> VolumeKeys.check(each, wanted, manifests.keySecretName()));
    return wanted;
  }

  /// Adds the keys to the copy. It must precede the first Pod that uses them.
  void deliver(Encryption wanted) {
    var stored = copies();
    var files = new HashMap<>(stored);
    files.putAll(wanted.files());
    if (!files.equals(stored)) {
      saveCopies(files);
    }
  }

  /// Call it only when all servers are up to date and report the wanted key.
  void forgetOthers(Encryption wanted, Inventory inventory) {
    for (var installed : inventory.installations()) {
      if (!installed.claimAnnotation(VolumeKeys.ANNOTATION).equals(wanted.masterKeyId())) {
        objects.annotateClaim(installed.claimName(), VolumeKeys.ANNOTATION, wanted.masterKeyId());
      }
    }
    if (!copies().equals(wanted.files())) {
      saveCopies(wanted.files());
    }
  }

  static Encryption resolve(
      @Nullable EncryptionSpec spec, Function<String, Optional<Secret>> secrets) {
    if (spec == null) {
      return Encryption.NONE;
    }
    var period = Objects.requireNonNullElse(spec.dataKeyRotationPeriod(), "");
    if (!period.isEmpty()) {
      var _ = Manifests.duration("spec.encryption.dataKeyRotationPeriod", period);
    }
    var previous = spec.previousMasterKey();
    return new Encryption(
        spec.method(),
        period,
        key("spec.encryption.masterKey", spec.masterKey(), secrets),
        previous == null ? null : key("spec.encryption.previousMasterKey", previous, secrets));
  }

  private static MasterKey key(
      String field, KeySource source, Function<String, Optional<Secret>> secrets) {
    var entry = source.secret();
    var kms = source.kms();
    if (kms != null && entry == null) {
      return new MasterKey.Kms(kms.keyId(), kms.region(), kms.endpoint());
    }
    if (kms != null || entry == null) {
      throw invalid(field, "set either 'secret' or 'kms'");
    }
    return read(field, entry, secrets);
  }

  /// @param field names the entry in errors
  static MasterKey.File read(
      String field, CairnCluster.SecretEntry entry, Function<String, Optional<Secret>> secrets) {
    var subject = "the Secret " + entry.name();
    var secret =
        secrets.apply(entry.name()).orElseThrow(() -> invalid(field, subject + " does not exist"));
    var content = secret.getData().get(entry.key());
    if (content == null) {
      throw invalid(field, subject + " has no entry '" + entry.key() + "'");
    }
    return new MasterKey.File(
        Base64.getDecoder().decode(content), "'" + entry.key() + "' of " + subject);
  }

  private Map<String, String> copies() {
    return objects.ownSecretFiles(objects.manifests().keySecretName());
  }

  private void saveCopies(Map<String, String> files) {
    var manifests = objects.manifests();
    objects.replaceSecret(manifests.unowned().withName(manifests.keySecretName()), files);
  }

  private static CairnException invalid(String field, String problem) {
    return new CairnException(ErrorCode.CONFIG_INVALID, field + ": " + problem);
  }
}
