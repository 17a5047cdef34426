package dev.cairn.net.placement;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Map;

/// The tokens of the HTTP API. Each is an etcd key `/cairn-tokens/ID` in PD, whose value is the
/// name that it stands for. The id is the SHA-256 of the token, so every role may read these keys.
/// Only admins can write them. Blocking.
public record AccessTokens(PdClient pd) {
  /// How long a server may rely on a lookup.
  public static final Duration CACHE_TIME = Duration.ofSeconds(5);

  private static final String DIRECTORY = "/cairn-tokens/";
  private static final int RANDOM_BYTES = 32;

  public static String id(String token) {
    return Hashing.sha256().hashString(token, UTF_8).toString();
  }

  /// Returns the new token, which is stored nowhere.
  public String create(String name) {
    var random = new byte[RANDOM_BYTES];
    new SecureRandom().nextBytes(random);
    var token = "cairn_" + HexFormat.of().formatHex(random);
    directory().put(id(token), name);
    return token;
  }

  /// The names of the tokens whose ids begin with `idPrefix`, by id.
  public Map<String, String> find(String idPrefix) {
    return directory().find(idPrefix);
  }

  public void delete(String id) {
    directory().delete(id);
  }

  private EtcdDirectory directory() {
    return new EtcdDirectory(pd, DIRECTORY);
  }
}
