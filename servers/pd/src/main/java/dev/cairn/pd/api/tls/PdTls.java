package dev.cairn.pd.api.tls;

import com.linecorp.armeria.client.ClientFactory;
import com.linecorp.armeria.client.ClientFactoryOptions;
import com.linecorp.armeria.client.ClientTlsConfig;
import com.linecorp.armeria.client.WebClient;
import com.linecorp.armeria.client.WebClientBuilder;
import com.linecorp.armeria.client.endpoint.EndpointGroup;
import com.linecorp.armeria.common.SessionProtocol;
import com.linecorp.armeria.common.TlsKeyPair;
import com.linecorp.armeria.common.TlsProvider;
import com.linecorp.armeria.server.ServerBuilder;
import com.linecorp.armeria.server.ServerTlsConfig;
import dev.cairn.base.env.Loops;
import dev.cairn.net.access.AccessControl;
import dev.cairn.rpc.channel.FlowWindows;
import dev.cairn.rpc.tls.Credentials;
import dev.cairn.rpc.tls.Tls;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContextBuilder;
import java.net.URI;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Adapts [Tls] to PD's Armeria servers and clients, which fetch the current certificates for every
/// connection. Thread-safe.
public final class PdTls implements AutoCloseable {
  /// A forwarded request has no timeout. Pings end it if the other member's host falls silent.
  private static final Duration MEMBER_PING_INTERVAL = Duration.ofSeconds(5);

  /// How long forwarded requests may continue on a connection that takes no new ones.
  private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(30);

  private final Tls tls;
  private final @Nullable AccessControl access;
  private final Certificates certificates;
  private final Loops loops;

  /// By ping interval. Created on first use, because that takes a good part of PD's start time.
  private final Map<Duration, ClientFactory> clients = new ConcurrentHashMap<>();

  /// The caller keeps ownership of `tls` and of `access`, which is null without roles. `loops`
  /// provides threads for DNS lookups.
  public PdTls(Tls tls, @Nullable AccessControl access, Loops loops) {
    this.access = access;
    this.tls = tls;
    this.certificates = new Certificates(tls);
    this.loops = loops;
  }

  public Tls tls() {
    return tls;
  }

  /// The roles that the ports enforce; null if there are none.
  public @Nullable AccessControl access() {
    return access;
  }

  /// The protocol for PD's ports and for requests to other members.
  public SessionProtocol protocol() {
    return tls.isOn() ? SessionProtocol.HTTPS : SessionProtocol.HTTP;
  }

  /// Configures TLS, if enabled, on a server that uses [#protocol].
  ///
  /// @param withMutualTls OPTIONAL only if the server itself refuses requests without a certificate
  public void secure(ServerBuilder server, ClientAuth withMutualTls) {
    if (tls.isOn()) {
      var clientAuth = tls.isMutual() ? withMutualTls : ClientAuth.NONE;
      server.tlsProvider(
          certificates,
          ServerTlsConfig.builder()
              .clientAuth(clientAuth)
              .tlsCustomizer(context -> withoutKeyStore(context).trustManager(tls.clientCheck()))
              .build());
    }
  }

  /// Armeria builds a context on the event loop whenever no open connection has one. Netty would
  /// put the key into a PKCS #12 key store for it, which is slow by design. On a busy machine each
  /// client could give up before that ends, and the next would cause the same work.
  private SslContextBuilder withoutKeyStore(SslContextBuilder context) {
    return context.keyManager(tls.keyManager());
  }

  /// A client for the member at `pd`. The URL's scheme is ignored, as a stored URL may predate a
  /// change to TLS.
  public WebClientBuilder client(URI pd) {
    return WebClient.builder(tls.scheme() + "://" + pd.getAuthority())
        .factory(factory(MEMBER_PING_INTERVAL));
  }

  /// A client for the HTTP/1.1 server at `host:port`, such as a store's status port.
  public WebClientBuilder http1Client(String address) {
    return WebClient.builder((tls.isOn() ? "h1://" : "h1c://") + address)
        .factory(factory(Duration.ZERO));
  }

  /// A client for any of the given members.
  public WebClientBuilder client(EndpointGroup pds) {
    return WebClient.builder(protocol(), pds).factory(factory(MEMBER_PING_INTERVAL));
  }

  private ClientFactory factory(Duration pingInterval) {
    return clients.computeIfAbsent(pingInterval, this::openFactory);
  }

  private ClientFactory openFactory(Duration pingInterval) {
    var builder =
        ClientFactory.builder()
            .addressResolverGroupFactory(_ -> new JvmResolverGroup(loops))
            .option(
                ClientFactoryOptions.CHANNEL_PIPELINE_CUSTOMIZER,
                (ChannelPipeline pipeline) -> {
                  tls.connections().watch(pipeline.channel());
                  FlowWindows.ofProcess().tune(pipeline.channel());
                })
            .http2InitialConnectionWindowSize(FlowWindows.INITIAL_BYTES)
            .http2InitialStreamWindowSize(FlowWindows.INITIAL_BYTES)
            .http2GracefulShutdownTimeout(DRAIN_TIMEOUT)
            .pingInterval(pingInterval);
    if (tls.isOn()) {
      builder.tlsProvider(
          certificates, ClientTlsConfig.builder().tlsCustomizer(this::withoutKeyStore).build());
    }
    return builder.build();
  }

  @Override
  public void close() {
    clients.values().forEach(ClientFactory::close);
  }

  private static final class Certificates implements TlsProvider {
    private final Tls tls;
    private @Nullable Credentials cached;
    private @Nullable TlsKeyPair pair;

    Certificates(Tls tls) {
      this.tls = tls;
    }

    /// Returns the same instance until the credentials change, as Armeria caches contexts by it.
    @Override
    public synchronized @Nullable TlsKeyPair keyPair(String hostname) {
      var current = tls.credentials();
      var key = current.key();
      if (key != null && !current.equals(cached)) {
        cached = current;
        pair = TlsKeyPair.of(key, current.chain());
      }
      return pair;
    }

    @Override
    public @Nullable List<X509Certificate> trustedCertificates(String hostname) {
      var authorities = tls.credentials().authorities();
      return authorities.isEmpty() ? null : authorities;
    }
  }
}
