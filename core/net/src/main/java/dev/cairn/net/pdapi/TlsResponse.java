package dev.cairn.net.pdapi;

import dev.cairn.net.pdapi.PdJson.MayBeAbsent;
import dev.cairn.net.pdapi.PdJson.OmitNull;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What commands read of a server's `GET /tls`: the hashes of the keys that it has loaded.
public record TlsResponse(
    @OmitNull @Nullable Certificate certificate, @MayBeAbsent List<String> authorities) {
  public record Certificate(String key) {}

  /// Empty without TLS.
  public String ownKey() {
    return certificate == null ? "" : certificate.key();
  }
}
