package dev.cairn.client;

import dev.cairn.base.error.CairnException;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.client.internal.ConnectionConfig;
import dev.cairn.client.internal.DefaultKeyspace;
import dev.cairn.client.internal.MicrometerMetrics;
import dev.cairn.client.internal.SharedEventLoops;
import dev.cairn.client.policy.BackoffPolicy;
import dev.cairn.client.policy.CircuitBreakerPolicy;
import dev.cairn.client.policy.Durations;
import dev.cairn.client.policy.RetryPolicy;
import dev.cairn.client.routing.ClientMetrics;
import dev.cairn.client.routing.RequestPolicy;
import dev.cairn.client.txn.TxnConfig;
import dev.cairn.rpc.channel.AnyKeyspaceState;
import dev.cairn.rpc.channel.ClientLabel;
import dev.cairn.rpc.channel.EventLoops;
import dev.cairn.rpc.channel.HostPort;
import dev.cairn.rpc.channel.OnBehalfOf;
import dev.cairn.rpc.tls.Tls;
import dev.cairn.rpc.tls.TlsConfig;
import io.micrometer.core.instrument.MeterRegistry;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.api.trace.TracerProvider;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import kvproto.metapb.StoreLabel;
import org.jspecify.annotations.Nullable;

/// The settings of a [CairnClient]. Invalid ones throw [IllegalArgumentException]. Not thread-safe.
public final class CairnClientBuilder {

  private static final String IO_THREAD_NAME = "cairn-client-io";
  private static final SharedEventLoops SHARED_LOOPS =
      new SharedEventLoops(
          IO_THREAD_NAME, Math.max(1, Math.min(4, Runtime.getRuntime().availableProcessors() / 4)));
  private static final int IO_THREADS_MAX = 256;

  private final List<String> endpoints;
  private final List<StoreLabel> labels = new ArrayList<>();
  private Duration timeout = TxnConfig.DEFAULT.timeout();
  private @Nullable Duration connectTimeout;
  private Duration requestTimeout = RequestPolicy.DEFAULT.attemptTimeout();
  private Duration lockTtl = TxnConfig.DEFAULT.lockTtl();
  private BackoffPolicy backoff = BackoffPolicy.DEFAULT;
  private RetryPolicy retryPolicy = RetryPolicy.DEFAULT;
  private CircuitBreakerPolicy breaker = CircuitBreakerPolicy.DEFAULT;
  private TlsConfig tls = TlsConfig.NONE;
  private @Nullable ApiVersion apiVersion;
  private @Nullable String keyspace;
  private @Nullable Integer ioThreads;
  private @Nullable MeterRegistry registry;
  private String name = "default";
  private long fenceToken;
  private @Nullable String caller;
  private boolean allowsDisabledKeyspace;
  private Tracer tracer = TracerProvider.noop().get("");

  CairnClientBuilder(String pdAddresses) {
    Objects.requireNonNull(pdAddresses, "pdAddresses is null");
    this.endpoints = Arrays.stream(pdAddresses.split(",", -1)).map(String::strip).toList();
    endpoints.forEach(CairnClientBuilder::checkAddress);
  }

  private static void checkAddress(String address) {
    try {
      var unused = HostPort.parseTarget(address, "the PD address");
    } catch (CairnException e) {
      throw new IllegalArgumentException("the PD address \"" + address + "\" is not host:port", e);
    }
  }

  /// How long a call may take, including its retries. Default: 20 seconds.
  public CairnClientBuilder timeout(Duration timeout) {
    this.timeout = Durations.check("timeout", timeout);
    return this;
  }

  /// How long [#connect] waits for PD. Default: the timeout, but from 2 to 10 seconds.
  public CairnClientBuilder connectTimeout(Duration connectTimeout) {
    this.connectTimeout = Durations.check("connectTimeout", connectTimeout);
    return this;
  }

  /// How long one request waits for a store. Then a read is retried, and a raw write is
  /// undetermined. Default: 3 seconds.
  public CairnClientBuilder requestTimeout(Duration requestTimeout) {
    this.requestTimeout = Durations.check("requestTimeout", requestTimeout);
    return this;
  }

  /// How long the locks of a crashed client block others. Default: 3 seconds.
  public CairnClientBuilder lockTtl(Duration lockTtl) {
    this.lockTtl = Durations.check("lockTtl", lockTtl);
    return this;
  }

  /// The waits between the requests of a call, and between the attempts of `transact`. Default:
  /// [BackoffPolicy#DEFAULT].
  public CairnClientBuilder backoff(BackoffPolicy backoff) {
    this.backoff = Objects.requireNonNull(backoff, "backoff is null");
    return this;
  }

  /// How user operations are retried. Default: [RetryPolicy#DEFAULT].
  public CairnClientBuilder retryPolicy(RetryPolicy retryPolicy) {
    this.retryPolicy = Objects.requireNonNull(retryPolicy, "retryPolicy is null");
    return this;
  }

  /// The circuit breaker of each store. Default: [CircuitBreakerPolicy#DEFAULT].
  public CairnClientBuilder circuitBreaker(CircuitBreakerPolicy breaker) {
    this.breaker = Objects.requireNonNull(breaker, "breaker is null");
    return this;
  }

  /// Uses TLS without a client certificate.
  ///
  /// @param caCertificate the PEM file of the authorities that verify the servers
  public CairnClientBuilder tls(Path caCertificate) {
    this.tls = new TlsConfig(absolute(caCertificate), "", "", List.of());
    return this;
  }

  /// Uses TLS with a client certificate. All files are PEM, and the key is PKCS #8. They are read
  /// by [#connect], and again every five seconds.
  public CairnClientBuilder tls(Path caCertificate, Path certificate, Path privateKey) {
    this.tls =
        new TlsConfig(
            absolute(caCertificate), absolute(certificate), absolute(privateKey), List.of());
    return this;
  }

  /// Uses TLS with a client certificate, and verifies the servers with the JVM's trusted CAs.
  public CairnClientBuilder tlsWithDefaultCas(Path certificate, Path privateKey) {
    this.tls = new TlsConfig("", absolute(certificate), absolute(privateKey), List.of());
    return this;
  }

  /// Makes the path absolute, because an empty path would turn TLS off.
  private static String absolute(Path file) {
    return Objects.requireNonNull(file, "a TLS file is null").toAbsolutePath().toString();
  }

  /// The API version of the stores. Default: V2 if a keyspace is set or PD reports that version
  /// when the client connects; otherwise V1.
  public CairnClientBuilder apiVersion(ApiVersion apiVersion) {
    this.apiVersion = Objects.requireNonNull(apiVersion, "apiVersion is null");
    return this;
  }

  /// The keyspace of API V2, which must exist. Default: `DEFAULT`.
  public CairnClientBuilder keyspace(String keyspace) {
    if (Objects.requireNonNull(keyspace, "keyspace is null").isEmpty()) {
      throw new IllegalArgumentException("the keyspace name is empty");
    }
    this.keyspace = keyspace;
    return this;
  }

  /// Adds a label that says where the client runs, as the stores' labels do. Add the widest first,
  /// such as the zone before the rack. Follower reads and stale reads then go to the replica that
  /// shares the most leading labels. Default: none, so all replicas are equally near.
  public CairnClientBuilder label(String key, String value) {
    if (Objects.requireNonNull(key, "key is null").isEmpty()
        || Objects.requireNonNull(value, "value is null").isEmpty()) {
      throw new IllegalArgumentException("a label needs a key and a value: " + key + "=" + value);
    }
    if (labels.stream().anyMatch(label -> label.getKey().equalsIgnoreCase(key))) {
      throw new IllegalArgumentException("the label " + key + " is already set");
    }
    labels.add(StoreLabel.newBuilder().setKey(key).setValue(value).build());
    return this;
  }

  /// Gives the client this many network threads of its own. By default, the clients of a JVM share
  /// one for every four processors, from 1 to 4.
  public CairnClientBuilder ioThreads(int ioThreads) {
    if (ioThreads < 1 || ioThreads > IO_THREADS_MAX) {
      throw new IllegalArgumentException(
          "ioThreads must be from 1 to " + IO_THREADS_MAX + ", but is " + ioThreads);
    }
    this.ioThreads = ioThreads;
    return this;
  }

  /// Publishes metrics. Default: none.
  public CairnClientBuilder metrics(MeterRegistry registry) {
    this.registry = Objects.requireNonNull(registry, "registry is null");
    return this;
  }

  /// The tag `client` of the metrics. Clients that share a registry need different names. Stores
  /// also show it as the label of a client without a certificate. Default: `default`.
  public CairnClientBuilder name(String name) {
    this.name = Objects.requireNonNull(name, "name is null");
    return this;
  }

  /// Records an OpenTelemetry span for each request of a transaction. Default: none.
  public CairnClientBuilder tracer(Tracer tracer) {
    this.tracer = Objects.requireNonNull(tracer, "tracer is null");
    return this;
  }

  /// For a server that authenticates its own users. Stores then apply the data rights and quotas of
  /// this name. They refuse all calls unless the client's certificate has the role `proxy`. Stores
  /// without TLS ignore the name.
  public CairnClientBuilder onBehalfOf(String caller) {
    this.caller = Objects.requireNonNull(caller, "caller is null");
    return this;
  }

  /// Not a public API. Lets the client's writes pass the write fence that has this token.
  public CairnClientBuilder fenceToken(long fenceToken) {
    this.fenceToken = fenceToken;
    return this;
  }

  /// Not a public API. Lets a tool that copies a cluster use a keyspace that is not enabled.
  public CairnClientBuilder allowDisabledKeyspace() {
    this.allowsDisabledKeyspace = true;
    return this;
  }

  /// Connects to PD. Throws `UnavailableException` if it does not respond, and `RejectedException`
  /// if the keyspace cannot be used. Stores are contacted on first use.
  public CairnClient connect() {
    var keyspaceName = keyspaceName();
    var connectWithin = connectTimeout();
    var metrics = registry == null ? ClientMetrics.NONE : new MicrometerMetrics(registry, name);
    var identity = caller == null ? ClientLabel.interceptor(name) : OnBehalfOf.interceptor(caller);
    var config =
        new ConnectionConfig(
            endpoints,
            timeout,
            loadTls(),
            new RequestPolicy(requestTimeout, backoff),
            breaker,
            metrics,
            allowsDisabledKeyspace
                ? List.of(identity, AnyKeyspaceState.interceptor())
                : List.of(identity));
    var pdTimeout = Collections.max(List.of(timeout, connectWithin));
    var loops =
        ioThreads == null ? SHARED_LOOPS.acquire() : EventLoops.open(IO_THREAD_NAME, ioThreads);
    var connection = ClusterConnection.connect(config, pdTimeout, loops);
    CairnClient client = null;
    try {
      if (!labels.isEmpty()) {
        connection.awaitPd(connection.stores().setClientLabels(labels), connectWithin);
      }
      if (keyspace == null
          && apiVersion == null
          && DefaultKeyspace.of(connection, connectWithin).isApiV2()) {
        keyspaceName = DefaultKeyspace.NAME;
      }
      var defaults = TxnConfig.DEFAULT;
      var txnConfig =
          new TxnConfig(
              timeout,
              lockTtl,
              defaults.asyncCommitKeysMax(),
              defaults.onePhase(),
              defaults.linearizable());
      client =
          new CairnClient(
              connection,
              Keyspace.load(connection, keyspaceName, allowsDisabledKeyspace, connectWithin)
                  .withFenceToken(fenceToken),
              txnConfig,
              retryPolicy,
              tracer);
      return client;
    } finally {
      if (client == null) {
        connection.close();
      }
    }
  }

  private @Nullable String keyspaceName() {
    if (keyspace != null && apiVersion == ApiVersion.V1) {
      throw new IllegalArgumentException("a keyspace needs API V2, but the API version is V1");
    }
    return keyspace == null && apiVersion == ApiVersion.V2 ? DefaultKeyspace.NAME : keyspace;
  }

  /// The first connection of a JVM loads many classes, so a short timeout must not apply to it.
  private Duration connectTimeout() {
    return connectTimeout != null
        ? connectTimeout
        : Duration.ofMillis(Math.max(2_000, Math.min(10_000, timeout.toMillis())));
  }

  private Tls loadTls() {
    for (var endpoint : endpoints) {
      if (!tls.isOn() && endpoint.toLowerCase(Locale.ROOT).startsWith("https://")) {
        throw new IllegalArgumentException(
            "the PD address " + endpoint + " needs TLS; call tls() on the builder");
      }
    }
    try {
      return Tls.once(tls);
    } catch (CairnException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }
}
