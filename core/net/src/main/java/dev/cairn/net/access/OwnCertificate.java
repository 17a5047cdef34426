package dev.cairn.net.access;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.rpc.tls.Tls;
import io.netty.util.NetUtil;
import java.security.cert.CertificateException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Checks a server's certificate as the other side of a connection would.
///
/// @param hosts the names and addresses that the server advertises
public record OwnCertificate(Tls tls, List<String> hosts) {
  private static final String SERVER_AUTH = "1.3.6.1.5.5.7.3.1";
  private static final String CLIENT_AUTH = "1.3.6.1.5.5.7.3.2";
  private static final String ANY_USAGE = "2.5.29.37.0";
  private static final int DNS_NAME = 2;
  private static final int IP_ADDRESS = 7;

  /// Why others would reject the certificate that is in use; empty if they would not.
  public String problem() {
    var chain = tls.credentials().chain();
    try {
      var problems = chain.isEmpty() ? List.<String>of() : problems(chain.getFirst());
      return problems.isEmpty()
          ? ""
          : "the certificate in security.cert-path "
              + String.join(", and ", problems)
              + "; issue a new one, for example with 'cairn cert'";
    } catch (CertificateParsingException e) {
      return "the certificate in security.cert-path has an unreadable extension: " + e.getMessage();
    }
  }

  /// Throws [CairnException] (CONFIG_INVALID) if there is a problem.
  public void require() {
    var problem = problem();
    if (!problem.isEmpty()) {
      throw new CairnException(ErrorCode.CONFIG_INVALID, problem);
    }
  }

  private List<String> problems(X509Certificate certificate) throws CertificateParsingException {
    var problems = new ArrayList<String>();
    var names = alternativeNames(certificate, DNS_NAME);
    var addresses = alternativeNames(certificate, IP_ADDRESS);
    // Java falls back to the common name, so clusters with such certificates work.
    var patterns = names.isEmpty() ? List.of(CertificateNames.commonName(certificate)) : names;
    for (var host : new LinkedHashSet<>(hosts)) {
      var address = NetUtil.createByteArrayFromIpAddressString(host);
      boolean isListed =
          address == null
              ? patterns.stream().anyMatch(pattern -> matches(pattern, host))
              : addresses.stream()
                  .map(NetUtil::createByteArrayFromIpAddressString)
                  .anyMatch(listed -> Arrays.equals(listed, address));
      if (!isListed) {
        problems.add(
            "lacks the advertised host %s among its subject alternative names %s"
                .formatted(host, Stream.concat(names.stream(), addresses.stream()).toList()));
      }
    }
    try {
      certificate.checkValidity();
    } catch (CertificateException _) {
      problems.add(
          "is valid only from %s to %s"
              .formatted(
                  certificate.getNotBefore().toInstant(), certificate.getNotAfter().toInstant()));
    }
    if (tls.isRevoked(certificate)) {
      problems.add("has a revoked key");
    }
    var usages = certificate.getExtendedKeyUsage();
    if (usages != null && !usages.contains(ANY_USAGE)) {
      if (!usages.contains(SERVER_AUTH)) {
        problems.add("lacks the extended key usage serverAuth");
      }
      if (tls.isMutual() && !usages.contains(CLIENT_AUTH)) {
        problems.add(
            "lacks the extended key usage clientAuth, which a server needs to connect to the others");
      }
    }
    return problems;
  }

  private static List<String> alternativeNames(X509Certificate certificate, int type)
      throws CertificateParsingException {
    var names = certificate.getSubjectAlternativeNames();
    return names == null
        ? List.of()
        : names.stream()
            .filter(name -> name.get(0).equals(type))
            .map(name -> name.get(1).toString())
            .toList();
  }

  /// A wildcard stays within one label.
  private static boolean matches(String pattern, String host) {
    return host.matches(
        Stream.of(pattern.split("\\*", -1))
            .map(Pattern::quote)
            .collect(Collectors.joining("[^.]*", "(?i)", "\\.?")));
  }
}
