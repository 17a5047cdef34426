package dev.cairn.net.tls;

import dev.cairn.base.env.Clock;
import dev.cairn.base.env.Env;
import dev.cairn.base.env.Loop;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.util.AdvancedTlsX509KeyManager;
import io.grpc.util.AdvancedTlsX509TrustManager;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// The TLS contexts for all ports and connections of a process.
///
/// The files are reloaded every ten seconds. New certificates apply to new connections; existing
/// ones stay open. Invalid files (partly written, expired, or with a mismatched key) are logged and
/// the previous certificates stay in use. Thread-safe.
public final class Tls implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Tls.class);
  private static final Duration LOOK_INTERVAL = Duration.ofSeconds(10);
  private static final Duration WARNED_BEFORE = Duration.ofDays(14);

  /// TLS disabled.
  public static final Tls NONE = new Tls(TlsConfig.NONE, () -> Credentials.NONE, null);

  private final TlsConfig config;
  private final Supplier<Credentials> files;
  private final @Nullable Loop loop;
  private final AdvancedTlsX509KeyManager own = new AdvancedTlsX509KeyManager();
  private final AdvancedTlsX509TrustManager anyone;
  private final AdvancedTlsX509TrustManager allowed;
  private volatile Credentials credentials;
  private boolean isBroken;
  private @Nullable Instant warned;

  private Tls(TlsConfig config, Supplier<Credentials> files, @Nullable Loop loop) {
    this.config = config;
    this.files = files;
    this.loop = loop;
    try {
      this.anyone = AdvancedTlsX509TrustManager.newBuilder().build();
      this.allowed =
          AdvancedTlsX509TrustManager.newBuilder()
              .setSslSocketAndEnginePeerVerifier(new AllowedNames(config.certAllowedCn()))
              .build();
      this.credentials = files.get();
      use(credentials);
    } catch (IOException | GeneralSecurityException e) {
      throw new CairnException(ErrorCode.CONFIG_INVALID, "cannot initialize TLS: " + e, e);
    }
  }

  /// Loads the certificates and reloads them periodically. Throws [CairnException] (CONFIG_INVALID)
  /// naming an invalid file.
  public static Tls open(TlsConfig config, Env env, Consumer<Throwable> onFatal) {
    return open(config, env, onFatal, LOOK_INTERVAL);
  }

  static Tls open(TlsConfig config, Env env, Consumer<Throwable> onFatal, Duration lookInterval) {
    if (!config.isOn()) {
      return NONE;
    }
    var loop = env.loops().open("tls", onFatal);
    boolean opened = false;
    try {
      var tls = new Tls(config, () -> Credentials.read(config, env.disk()), loop);
      loop.schedule(lookInterval, () -> tls.keepLooking(loop, lookInterval, env.clock()));
      opened = true;
      return tls;
    } finally {
      if (!opened) {
        loop.close();
      }
    }
  }

  /// Loads the certificates once, for short-lived tools. Throws like [#open].
  public static Tls once(TlsConfig config) {
    var disk = SystemEnv.create().disk();
    return config.isOn() ? new Tls(config, () -> Credentials.read(config, disk), null) : NONE;
  }

  private void use(Credentials found) throws IOException, GeneralSecurityException {
    if (!config.isOn()) {
      return;
    }
    if (found.authorities().isEmpty()) {
      anyone.useSystemDefaultTrustCerts();
      allowed.useSystemDefaultTrustCerts();
    } else {
      var authorities = found.authorities().toArray(X509Certificate[]::new);
      anyone.updateTrustCredentials(authorities);
      allowed.updateTrustCredentials(authorities);
    }
    var key = found.key();
    if (key != null) {
      own.updateIdentityCredentials(found.chain().toArray(X509Certificate[]::new), key);
    }
    credentials = found;
  }

  private void keepLooking(Loop looking, Duration interval, Clock clock) {
    look();
    warn(Instant.ofEpochMilli(clock.wallMillis()));
    looking.schedule(interval, () -> keepLooking(looking, interval, clock));
  }

  /// Logs once a day while the certificate is about to expire, and once an hour after it has.
  /// Returns whether it logged. Runs on the loop.
  boolean warn(Instant now) {
    if (credentials.chain().isEmpty()) {
      return false;
    }
    var until = credentials.chain().getFirst().getNotAfter().toInstant();
    boolean isOver = now.isAfter(until);
    var pause = isOver ? Duration.ofHours(1) : Duration.ofDays(1);
    if (now.plus(WARNED_BEFORE).isBefore(until)
        || (warned != null && now.isBefore(warned.plus(pause)))) {
      return false;
    }
    warned = now;
    LOG.atLevel(isOver ? Level.ERROR : Level.WARN)
        .addKeyValue("until", until)
        .addKeyValue("file", config.certPath())
        .log(
            isOver
                ? "TLS certificate has expired and peers will reject new connections; replace the certificate file"
                : "TLS certificate expires soon; replace the certificate file, no restart is needed");
    return true;
  }

  /// Reloads the certificates if the files have changed. Runs on the loop.
  void look() {
    try {
      var found = files.get();
      if (!found.equals(credentials)) {
        use(found);
        LOG.atInfo()
            .addKeyValue("until", found.chain().getFirst().getNotAfter().toInstant())
            .log("reloaded TLS certificates; they apply to new connections");
      }
      isBroken = false;
    } catch (CairnException | IOException | GeneralSecurityException broken) {
      if (!isBroken) {
        LOG.atWarn()
            .addKeyValue("reason", broken.getMessage())
            .log(
                "cannot reload TLS certificates; the previous ones stay in use until the files are fixed");
      }
      isBroken = true;
    }
  }

  /// Whether TLS is enabled.
  public boolean isOn() {
    return config.isOn();
  }

  /// Whether clients must present a certificate.
  public boolean isMutual() {
    return !config.caPath().isEmpty();
  }

  /// `https` or `http`.
  public String scheme() {
    return isOn() ? "https" : "http";
  }

  /// The certificates currently in use.
  public Credentials credentials() {
    return credentials;
  }

  /// The trust manager that verifies client certificates and their common names.
  public X509ExtendedTrustManager clientCheck() {
    return allowed;
  }

  /// The context for Netty gRPC servers. TLS must be enabled.
  public SslContext forServer() {
    var builder =
        GrpcSslContexts.configure(SslContextBuilder.forServer(own))
            .trustManager(allowed)
            .clientAuth(isMutual() ? ClientAuth.REQUIRE : ClientAuth.NONE);
    return built(builder);
  }

  /// The context for Netty gRPC clients. TLS must be enabled.
  public SslContext forClient() {
    var builder = GrpcSslContexts.forClient().trustManager(anyone);
    return built(hasIdentity() ? builder.keyManager(own) : builder);
  }

  private static SslContext built(SslContextBuilder builder) {
    try {
      return builder.build();
    } catch (SSLException e) {
      throw new CairnException(ErrorCode.CONFIG_INVALID, "cannot initialize TLS: " + e, e);
    }
  }

  private boolean hasIdentity() {
    return !config.certPath().isEmpty();
  }

  /// The context for the status port and the JDK's HTTP client. It accepts any common name; see
  /// [#isAllowed]. TLS must be enabled.
  public SSLContext forHttp() {
    try {
      var context = SSLContext.getInstance("TLS");
      var identity = hasIdentity() ? new KeyManager[] {own} : new KeyManager[0];
      context.init(identity, new TrustManager[] {anyone}, null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new CairnException(ErrorCode.CONFIG_INVALID, "cannot initialize TLS: " + e, e);
    }
  }

  /// Whether a client with this verified certificate may use restricted routes.
  public boolean isAllowed(X509Certificate client) {
    return isMutual() && AllowedNames.contains(config.certAllowedCn(), client);
  }

  @Override
  public void close() {
    if (loop != null) {
      loop.close();
    }
  }
}
