package dev.cairn.rpc.tls;

import dev.cairn.base.env.Clock;
import dev.cairn.base.env.Env;
import dev.cairn.base.env.Loop;
import dev.cairn.base.env.Periodic;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.util.AdvancedTlsX509KeyManager;
import io.grpc.util.AdvancedTlsX509TrustManager;
import io.netty.channel.Channel;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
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
/// The files are reloaded every ten seconds. New certificates apply to new connections;
/// [WatchedConnection] handles the open ones. Invalid files (partly written, expired, revoked, or
/// with a mismatched key) are logged and the previous certificates stay in use. Thread-safe.
public final class Tls implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(Tls.class);
  private static final Duration RELOAD_INTERVAL = Duration.ofSeconds(10);
  private static final Duration REFRESH_INTERVAL_MIN = Duration.ofSeconds(1);
  private static final Duration EXPIRY_WARNING_PERIOD = Duration.ofDays(14);

  /// TLS disabled.
  public static final Tls NONE = new Tls(TlsConfig.NONE, UnaryOperator.identity(), null);

  private final TlsConfig config;
  private final UnaryOperator<Credentials> loader;
  private final @Nullable Loop loop;
  private final AdvancedTlsX509KeyManager keyManager = new AdvancedTlsX509KeyManager();
  private final AdvancedTlsX509TrustManager caTrustManager;
  private final AdvancedTlsX509TrustManager clientTrustManager;
  private final Clock systemClock = SystemEnv.create().clock();
  private final RejectionLogLimit logLimit = new RejectionLogLimit(systemClock);
  private final TlsConnections connections = new TlsConnections(this);
  private final AtomicLong generation = new AtomicLong();
  private final ContextCache<SSLContext> httpContext =
      new ContextCache<>(generation::get, this::buildForHttp);
  private final Set<String> revokedKeys = ConcurrentHashMap.newKeySet();
  private volatile Credentials credentials;
  private long refreshedNanos = systemClock.monotonicNanos();
  private boolean reloadFailing;
  private @Nullable Instant lastWarning;

  private Tls(TlsConfig config, UnaryOperator<Credentials> loader, @Nullable Loop loop) {
    this.config = config;
    this.loader = loader;
    this.loop = loop;
    try {
      this.caTrustManager = trustManager(List.of());
      this.clientTrustManager = trustManager(config.certAllowedCn());
      this.credentials = loader.apply(Credentials.NONE);
      install(credentials);
    } catch (IOException | GeneralSecurityException e) {
      throw new CairnException(ErrorCode.CONFIG_INVALID, "cannot initialize TLS: " + e, e);
    }
  }

  private AdvancedTlsX509TrustManager trustManager(List<String> allowedNames)
      throws CertificateException {
    return AdvancedTlsX509TrustManager.newBuilder()
        .setSslSocketAndEnginePeerVerifier(
            new RevocationVerifier(this::isRevoked, new CommonNameVerifier(allowedNames)))
        .build();
  }

  /// Loads the certificates and reloads them periodically. Throws [CairnException] (CONFIG_INVALID)
  /// naming an invalid file.
  public static Tls open(TlsConfig config, Env env, Consumer<Throwable> onFatal) {
    return open(config, env, onFatal, RELOAD_INTERVAL);
  }

  static Tls open(TlsConfig config, Env env, Consumer<Throwable> onFatal, Duration reloadInterval) {
    if (!config.isOn()) {
      return NONE;
    }
    var loop = env.loops().open("tls", onFatal);
    boolean opened = false;
    try {
      var tls = new Tls(config, previous -> Credentials.read(config, env.disk(), previous), loop);
      Periodic.runLater(loop, reloadInterval, () -> tls.reloadAndWarn(env.clock()));
      opened = true;
      return tls;
    } finally {
      if (!opened) {
        loop.close();
      }
    }
  }

  /// Loads the certificates for a client, without a thread; see [#refresh]. Throws like [#open].
  public static Tls once(TlsConfig config) {
    var disk = SystemEnv.create().disk();
    return config.isOn()
        ? new Tls(config, previous -> Credentials.read(config, disk, previous), null)
        : NONE;
  }

  private void install(Credentials loaded) throws IOException, GeneralSecurityException {
    if (!config.isOn()) {
      return;
    }
    if (loaded.authorities().isEmpty()) {
      caTrustManager.useSystemDefaultTrustCerts();
      clientTrustManager.useSystemDefaultTrustCerts();
    } else {
      var authorities = loaded.authorities().toArray(X509Certificate[]::new);
      caTrustManager.updateTrustCredentials(authorities);
      clientTrustManager.updateTrustCredentials(authorities);
    }
    var key = loaded.key();
    if (key != null) {
      keyManager.updateIdentityCredentials(loaded.chain().toArray(X509Certificate[]::new), key);
    }
    generation.incrementAndGet();
    credentials = loaded;
  }

  private void reloadAndWarn(Clock clock) {
    reload();
    warnIfExpiring(Instant.ofEpochMilli(clock.wallMillis()));
  }

  /// Logs once a day while the certificate is about to expire, and once an hour after it has.
  /// Returns whether it logged. Runs on the loop.
  boolean warnIfExpiring(Instant now) {
    if (credentials.chain().isEmpty()) {
      return false;
    }
    var expiry = credentials.chain().get(0).getNotAfter().toInstant();
    boolean expired = now.isAfter(expiry);
    var warningInterval = expired ? Duration.ofHours(1) : Duration.ofDays(1);
    if (now.plus(EXPIRY_WARNING_PERIOD).isBefore(expiry)
        || (lastWarning != null && now.isBefore(lastWarning.plus(warningInterval)))) {
      return false;
    }
    lastWarning = now;
    log.atLevel(expired ? Level.ERROR : Level.WARN)
        .addKeyValue("expires", expiry)
        .addKeyValue("file", config.certPath())
        .log(
            expired
                ? "TLS certificate has expired and peers will reject new connections; replace the certificate file"
                : "TLS certificate expires soon; replace the certificate file, no restart is needed");
    return true;
  }

  /// Reloads the files of an instance from [#once], at most once a second. Blocks.
  public synchronized void refresh() {
    long now = systemClock.monotonicNanos();
    if (isOn() && loop == null && now - refreshedNanos >= REFRESH_INTERVAL_MIN.toNanos()) {
      refreshedNanos = now;
      reload();
    }
  }

  /// Reloads the certificates if the files have changed.
  synchronized void reload() {
    try {
      var loaded = loader.apply(credentials);
      if (!loaded.equals(credentials)) {
        if (hasIdentity() && isRevoked(loaded.chain().get(0))) {
          throw new CertificateException("the key of " + config.certPath() + " is revoked");
        }
        install(loaded);
        var unused = connections.checkAll();
        var line = log.atInfo().addKeyValue("authorities", loaded.authorities().size());
        if (hasIdentity()) {
          line = line.addKeyValue("expires", loaded.chain().get(0).getNotAfter().toInstant());
        }
        line.log("reloaded TLS certificates");
      }
      reloadFailing = false;
    } catch (CairnException | IOException | GeneralSecurityException failure) {
      if (!reloadFailing) {
        log.atWarn()
            .addKeyValue("reason", failure.getMessage())
            .log(
                "cannot reload TLS certificates; the previous ones stay in use until the files are fixed");
      }
      reloadFailing = true;
    }
  }

  /// Refuses the keys with these [KeyHashes] from now on, and starts to close their connections.
  public void revoke(Set<String> keys) {
    if (isOn() && revokedKeys.addAll(keys)) {
      generation.incrementAndGet();
      var unused = connections.checkAll();
    }
  }

  /// Whether this process knows that the certificate's key is revoked.
  public boolean isRevoked(X509Certificate certificate) {
    return !revokedKeys.isEmpty() && revokedKeys.contains(KeyHashes.of(certificate));
  }

  /// Every Netty channel that uses these certificates must be given to [TlsConnections#watch].
  public TlsConnections connections() {
    return connections;
  }

  RejectionLogLimit logLimit() {
    return logLimit;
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

  /// Presents the current certificate of this process.
  public KeyManager keyManager() {
    return keyManager;
  }

  /// The trust manager that verifies client certificates and their common names.
  public X509ExtendedTrustManager clientCheck() {
    return logged(clientTrustManager);
  }

  private X509ExtendedTrustManager logged(X509ExtendedTrustManager verifier) {
    return new RejectionLog(verifier, logLimit);
  }

  /// The context for Netty gRPC servers. TLS must be enabled.
  public SslContext forServer() {
    var builder =
        GrpcSslContexts.configure(SslContextBuilder.forServer(keyManager))
            .trustManager(clientCheck())
            .clientAuth(isMutual() ? ClientAuth.REQUIRE : ClientAuth.NONE);
    return current(builder);
  }

  /// The context for Netty gRPC clients. TLS must be enabled.
  public SslContext forClient() {
    var builder = GrpcSslContexts.forClient().trustManager(caTrustManager);
    return current(hasIdentity() ? builder.keyManager(keyManager) : builder);
  }

  private SslContext current(SslContextBuilder builder) {
    return new CurrentSslContext(new ContextCache<>(generation::get, () -> build(builder)));
  }

  private static SslContext build(SslContextBuilder builder) {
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
  /// [#isAllowed]. TLS must be enabled. It is another one after each change of the certificates.
  public SSLContext forHttp() {
    return httpContext.get();
  }

  /// Adds TLS with [#forHttp] to a new connection of a server. A client certificate is optional.
  public void secureHttpPort(Channel connection) {
    connections.watch(connection);
    var engine = forHttp().createSSLEngine();
    engine.setUseClientMode(false);
    engine.setWantClientAuth(true);
    connection.pipeline().addLast(new SslHandler(engine));
  }

  private SSLContext buildForHttp() {
    try {
      var context = SSLContext.getInstance("TLS");
      var identity = hasIdentity() ? new KeyManager[] {keyManager} : new KeyManager[0];
      context.init(identity, new TrustManager[] {logged(caTrustManager)}, null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new CairnException(ErrorCode.CONFIG_INVALID, "cannot initialize TLS: " + e, e);
    }
  }

  /// Whether a client with this verified certificate may use restricted routes.
  public boolean isAllowed(X509Certificate client) {
    return isMutual() && CommonNameVerifier.contains(config.certAllowedCn(), client);
  }

  /// Whether `cert-allowed-cn` admits the name.
  public boolean isAllowedName(String name) {
    return config.certAllowedCn().isEmpty() || config.certAllowedCn().contains(name);
  }

  @Override
  public void close() {
    if (loop != null) {
      loop.close();
    }
  }
}
