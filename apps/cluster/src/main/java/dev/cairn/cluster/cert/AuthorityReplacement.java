package dev.cairn.cluster.cert;

import static dev.cairn.base.error.InvalidInput.requireValid;
import static dev.cairn.cluster.cert.CertificateDirectory.CA;
import static dev.cairn.cluster.cert.CertificateDirectory.keyHash;

import java.io.IOException;
import java.nio.file.Files;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// Replaces the CA of a directory in three phases. The files of neighbouring phases accept each
/// other, so the caller enters a phase only once every server and client has loaded the one before.
///
/// | phase | `ca.pem` | the certificates are from |
/// |---|---|---|
/// | TRUST | old, new | the old CA; the new CA's key waits in `ca.key.next` |
/// | REISSUE | new, old | the new CA, with new keys and their earlier dates |
/// | FINISH | new | the new CA |
///
/// `ca.history` has the key hash of each CA so far, one to a line and the oldest first. The phase
/// follows from it and `ca.pem`. Methods throw [dev.cairn.base.error.CairnException]
/// (CONFIG_INVALID).
public record AuthorityReplacement(CertificateDirectory directory) {
  static final String HISTORY = "ca.history";
  static final String NEXT_KEY = "ca.key.next";

  /// In their order.
  public enum Phase {
    TRUST,
    REISSUE,
    /// Also the phase of a CA that has never been replaced.
    FINISH;

    /// After FINISH, that begins another replacement.
    public Phase next() {
      return switch (this) {
        case TRUST -> REISSUE;
        case REISSUE -> FINISH;
        case FINISH -> TRUST;
      };
    }

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /// The phase that the files are in.
  public Phase phase() {
    var history = history();
    var trusted = directory.authorityHashes().stream().filter(history::contains).toList();
    if (trusted.size() < 2) {
      return Phase.FINISH;
    }
    return trusted.getFirst().equals(history.getLast()) ? Phase.REISSUE : Phase.TRUST;
  }

  /// The key hashes of all CAs that the directory has had, the oldest first.
  public List<String> history() {
    var current = keyHash(directory.certificate(CA));
    var file = directory.path().resolve(HISTORY);
    if (!Files.exists(file)) {
      return List.of(current);
    }
    var hashes =
        directory
            .read(HISTORY)
            .replace("\uFEFF", "")
            .lines()
            .map(String::strip)
            .filter(line -> !line.isEmpty())
            .toList();
    requireValid(
        hashes.contains(current) && hashes.stream().allMatch(hash -> hash.matches("[0-9a-f]{64}")),
        file + " is damaged, or belongs to another ca.pem; restore both from one backup");
    return hashes;
  }

  /// Throws unless `wanted` is the current phase, or can follow it.
  public void check(Phase wanted) {
    var current = phase();
    var history = history();
    boolean hasNewAuthority =
        history.size() > 1 && directory.authorityHashes().contains(history.getLast());
    requireValid(
        wanted == current.next() || (wanted == current && hasNewAuthority),
        "the next phase of replacing the CA in %s is '%s', not '%s'"
            .formatted(directory.path(), current.next(), wanted));
    requireValid(
        wanted == current || directory.authorities().size() == (wanted == Phase.TRUST ? 1 : 2),
        directory.path().resolve("ca.pem")
            + " also has a CA that was added by hand; remove it before you replace the CA");
    if (wanted == Phase.FINISH) {
      var left = notReissued();
      requireValid(
          left.isEmpty(),
          "these certificates are still from the old CA, so repeat the phase 'reissue': "
              + String.join(", ", left));
    }
  }

  /// Changes the files to those of the next phase. For the current phase, it only completes what
  /// was interrupted.
  public void enter(Phase wanted) {
    directory.finishInterrupted();
    check(wanted);
    try {
      if (wanted != phase()) {
        switch (wanted) {
          case TRUST -> addAuthority();
          case REISSUE -> signWithNewAuthority();
          case FINISH -> dropOldAuthority();
        }
      }
      if (wanted != Phase.TRUST) {
        Files.deleteIfExists(directory.path().resolve(NEXT_KEY));
      }
      for (var name : notReissued()) {
        var old = directory.certificate(name);
        directory.replace(
            name, Signer.subject(old), Signer.extensions(old), ValidityPeriod.of(old));
      }
    } catch (IOException | GeneralSecurityException e) {
      throw directory.failure("replace", "ca.pem", e);
    }
  }

  private void addAuthority() throws IOException, GeneralSecurityException {
    var old = directory.certificate(CA);
    var keys = Signer.newKeys();
    var history = new ArrayList<>(history());
    // Clients select issuers and their own certificate by the CA's name, so it must differ.
    var authority =
        Signer.newAuthority(
            "cairn-ca-" + (history.size() + 1),
            keys,
            ValidityPeriod.of(old).union(ValidityPeriod.fromNow(CertificateDirectory.CA_VALIDITY)));
    history.add(keyHash(authority));
    var files = directory.pemFiles();
    files.write(NEXT_KEY, PemFiles.encode(keys.getPrivate()));
    files.write(HISTORY, String.join("\n", history) + "\n");
    files.write("ca.pem", PemFiles.encode(List.of(old, authority)));
  }

  private void signWithNewAuthority() throws IOException, GeneralSecurityException {
    var authorities = directory.authorities().reversed();
    var key = directory.signer(authorities.getFirst(), NEXT_KEY).key();
    directory.pemFiles().writePair(CA, PemFiles.encode(key), PemFiles.encode(authorities));
  }

  private void dropOldAuthority() throws IOException, GeneralSecurityException {
    directory.keepReplaced(CA, oldAuthority());
    directory.pemFiles().write("ca.pem", PemFiles.encode(List.of(directory.certificate(CA))));
  }

  private List<String> notReissued() {
    return phase() != Phase.REISSUE
        ? List.of()
        : directory.names().stream()
            .filter(name -> {
              var certificate = directory.certificate(name);
              return certificate.getBasicConstraints() < 0
                  && CertificateDirectory.isIssuedBy(certificate, List.of(oldAuthority()));
            })
            .toList();
  }

  /// In the phase REISSUE.
  private X509Certificate oldAuthority() {
    return directory.authorities().get(1);
  }

  /// Whether a server's `ca.pem` with these CAs is from a later phase than this directory, or from
  /// another cluster. Its first CA is the one that signs.
  public boolean isOlderThan(List<X509Certificate> authorities) {
    if (authorities.isEmpty()) {
      return false;
    }
    var history = history();
    int theirs = history.indexOf(CertificateDirectory.keyHash(authorities.getFirst()));
    int ours = history.indexOf(directory.authorityHashes().getFirst());
    boolean hasDroppedOldOne = authorities.size() == 1 && phase() == Phase.REISSUE;
    return theirs < 0 || theirs > ours || (theirs == ours && hasDroppedOldOne);
  }
}
