package dev.cairn.net.status;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.cairn.net.access.CertificateNames;
import dev.cairn.rpc.tls.Credentials;
import dev.cairn.rpc.tls.KeyHashes;
import dev.cairn.rpc.tls.Tls;

/// Reports the certificates that a server has loaded, which can be older than its files.
public final class TlsRoute {
  public static final String PATH = "/tls";

  private TlsRoute() {}

  /// The route at `prefix` followed by [#PATH]. Without TLS, its response has no `certificate`.
  public static StatusRoute of(String prefix, Tls tls) {
    return new StatusRoute(prefix + PATH, _ -> describe(tls.credentials())).known();
  }

  private static StatusReply describe(Credentials loaded) {
    var json = JsonNodeFactory.instance.objectNode();
    if (!loaded.chain().isEmpty()) {
      var certificate = loaded.chain().getFirst();
      json.putObject("certificate")
          .put("key", KeyHashes.of(certificate))
          .put("serial", certificate.getSerialNumber().toString(16))
          .put("common_name", CertificateNames.commonName(certificate))
          .put("expires", certificate.getNotAfter().toInstant().toString());
    }
    var authorities = json.putArray("authorities");
    loaded.authorities().forEach(authority -> authorities.add(KeyHashes.of(authority)));
    return StatusReply.json(json.toString());
  }
}
