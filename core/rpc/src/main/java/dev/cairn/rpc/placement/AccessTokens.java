package dev.cairn.rpc.placement;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.rpc.placement.AccessToken.Creation;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The tokens of the HTTP API, as etcd keys in PD. The id is the SHA-256 of the token, so every
/// role may read these keys. Only admins can write them. Blocking.
///
/// ```
/// "/cairn-tokens/" ID ["/" expiresMillis] = name
/// "/cairn-disabled-tokens/" ID ["/" expiresMillis] = name     moved there by a recovery of PD
/// "/cairn-token-creations/" ID            = millis " " keyHash " " name
/// ```
///
/// The expiry is part of the stored key.
public record AccessTokens(PdClient pd) {
  /// How long a server may rely on a lookup.
  public static final Duration CACHE_TIME = Duration.ofSeconds(5);

  /// The etcd directories of the tokens that work, and of those that do not.
  public static final String PATH = "/cairn-tokens/";

  public static final String DISABLED_PATH = "/cairn-disabled-tokens/";

  private static final Pattern EXPIRING = Pattern.compile("(.+)/([1-9][0-9]{0,17})");
  private static final Pattern CREATION = Pattern.compile("([0-9]{1,18}) ([0-9a-f]*) (\\P{Cc}*)");
  private static final int RANDOM_BYTES = 32;

  public static String id(String token) {
    return Hashing.sha256().hashString(token, UTF_8).toString();
  }

  /// The time by which tokens expire.
  public Instant now() {
    return Timestamps.toInstant(PdClient.await(pd.timestamp()));
  }

  /// Returns the new token, which is stored nowhere.
  public String create(String name, @Nullable Instant expires, Creation creation) {
    var random = new byte[RANDOM_BYTES];
    new SecureRandom().nextBytes(random);
    var token = "cairn_" + HexFormat.of().formatHex(random);
    // This comes first, so that a failure leaves no token without its creator.
    creationDirectory()
        .put(
            id(token),
            creation.time().toEpochMilli() + " " + creation.keyHash() + " " + creation.name());
    tokenDirectory().put(key(new AccessToken(id(token), name, expires)), name);
    return token;
  }

  /// The tokens whose ids begin with `idPrefix`, also expired ones.
  public List<AccessToken> find(String idPrefix) {
    return find(tokenDirectory(), idPrefix);
  }

  /// The same for the tokens that a recovery of PD has disabled.
  public List<AccessToken> findDisabled(String idPrefix) {
    return find(disabledDirectory(), idPrefix);
  }

  /// Makes a disabled token work again.
  public void enable(AccessToken token) {
    tokenDirectory().put(key(token), token.name());
    disabledDirectory().delete(key(token));
  }

  private static List<AccessToken> find(EtcdDirectory directory, String idPrefix) {
    return directory.find(idPrefix).entrySet().stream()
        .map(entry -> parse(entry.getKey(), entry.getValue()))
        .toList();
  }

  /// By the token's id. A token of release 0.4 has none.
  public Map<String, Creation> creations() {
    var creations = new HashMap<String, Creation>();
    for (var entry : creationDirectory().find("").entrySet()) {
      var parts = CREATION.matcher(entry.getValue());
      if (parts.matches()) {
        creations.put(
            entry.getKey(), new Creation(instant(parts.group(1)), parts.group(3), parts.group(2)));
      }
    }
    return creations;
  }

  public void delete(AccessToken token) {
    disabledDirectory().delete(key(token));
    tokenDirectory().delete(key(token));
    creationDirectory().delete(token.id());
  }

  private static String key(AccessToken token) {
    var expires = token.expires();
    return expires == null ? token.id() : token.id() + "/" + expires.toEpochMilli();
  }

  private static AccessToken parse(String key, String name) {
    var parts = EXPIRING.matcher(key);
    return parts.matches()
        ? new AccessToken(parts.group(1), name, instant(parts.group(2)))
        : new AccessToken(key, name, null);
  }

  private static Instant instant(String millis) {
    return Instant.ofEpochMilli(Long.parseLong(millis));
  }

  private EtcdDirectory tokenDirectory() {
    return new EtcdDirectory(pd, PATH);
  }

  private EtcdDirectory disabledDirectory() {
    return new EtcdDirectory(pd, DISABLED_PATH);
  }

  private EtcdDirectory creationDirectory() {
    return new EtcdDirectory(pd, "/cairn-token-creations/");
  }
}
