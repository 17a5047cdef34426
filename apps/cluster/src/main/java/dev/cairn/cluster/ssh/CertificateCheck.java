package dev.cairn.cluster.ssh;

import static dev.cairn.cluster.cert.CertificateDirectory.isIssuedBy;
import static dev.cairn.cluster.cert.CertificateDirectory.keyHash;

import dev.cairn.cluster.cert.AuthorityReplacement;
import dev.cairn.cluster.cert.CertificateDirectory;
import dev.cairn.cluster.control.Topology;
import dev.cairn.cluster.plan.Instance;
import dev.cairn.cluster.plan.Observation;
import dev.cairn.cluster.plan.Server;
import java.nio.file.Files;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// Finds certificates that must not be sent to the servers, because they would bring back a
/// replaced key or cut a server off.
///
/// @param hostTime the time on a server's host, if it is known
record CertificateCheck(
    CertificateDirectory directory,
    Function<Server, InstalledKeys> installed,
    Function<Server, Optional<Instant>> hostTime) {

  List<String> errors(Observation seen) {
    var servers = seen.wanted().stream().filter(server -> directory.has(name(server))).toList();
    if (!directory.has(CertificateDirectory.CA)) {
      return List.of();
    }
    if (servers.stream().anyMatch(this::hasLaterAuthority)) {
      return List.of(
          directory.path()
              + " is a copy from before a change of the CA; use the current directory");
    }
    var running =
        servers.stream().filter(server -> seen.isIn(Instance.State.RUNNING, server)).toList();
    // A single server that is behind is cut off already, and the files are its remedy.
    if (!running.isEmpty() && running.stream().noneMatch(this::acceptsNewFiles)) {
      return List.of(
          "the servers have missed a phase of the CA's replacement in %s; restore that directory, or run 'cairn cluster stop' and then 'apply'"
              .formatted(directory.path()));
    }
    var errors = new ArrayList<String>();
    for (var server : servers) {
      if (seen.instance(server).map(Instance::hasStaleFiles).orElse(true)) {
        checkNotReplaced(server).or(() -> checkDates(server)).ifPresent(errors::add);
      }
    }
    return errors;
  }

  private boolean hasLaterAuthority(Server server) {
    return new AuthorityReplacement(directory).isOlderThan(installed.apply(server).authorities());
  }

  private boolean acceptsNewFiles(Server server) {
    var keys = installed.apply(server);
    if (keys.authorities().isEmpty() || keys.certificates().isEmpty()) {
      return true;
    }
    return isIssuedBy(directory.certificate(name(server)), keys.authorities())
        && isIssuedBy(keys.certificates().getFirst(), directory.authorities());
  }

  private Optional<String> checkNotReplaced(Server server) {
    var ours = directory.certificate(name(server));
    return installed.apply(server).certificates().stream()
        .findFirst()
        .filter(theirs ->
            !keyHash(theirs).equals(keyHash(ours))
                && theirs.getNotAfter().toInstant().isAfter(ours.getNotAfter().toInstant())
                && !Files.exists(directory.replacedFile(name(server), theirs)))
        .map(_ ->
            "%s has a newer certificate than %s, whose key may be revoked; use the current directory, or run 'cairn cert renew %s'"
                .formatted(server.name(), directory.path(), name(server)));
  }

  private Optional<String> checkDates(Server server) {
    var certificate = directory.certificate(name(server));
    var start = certificate.getNotBefore().toInstant();
    var end = certificate.getNotAfter().toInstant();
    // A dry run has not renewed a certificate that is due.
    return hostTime
        .apply(server)
        .filter(now -> now.isBefore(start) || (now.isAfter(end) && end.isAfter(Instant.now())))
        .map(now ->
            "the certificate of %s is valid from %s to %s, but its host's time is %s; correct the clocks, and run 'cairn cert renew %s'"
                .formatted(server.name(), start, end, now, name(server)));
  }

  private static String name(Server server) {
    return Topology.certificateName(server);
  }
}
