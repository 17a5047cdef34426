package dev.cairn.it.cluster;

import com.google.common.collect.ObjectArrays;
import dev.cairn.client.CairnClientBuilder;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.http.HttpApiConfig;
import dev.cairn.http.HttpApiServer;
import dev.cairn.rpc.channel.HostPort;
import dev.cairn.rpc.tls.Tls;
import dev.cairn.rpc.tls.TlsConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/// Makes the clients, requests and commands of one certificate, or of a cluster without TLS. It
/// reads the certificate's files anew each time. Thread-safe.
///
/// @param pds the addresses of PD
public record Caller(TlsConfig files, Supplier<List<String>> pds, Duration httpTimeout) {
  /// The same caller, if it knows only this PD member.
  public Caller through(String pd) {
    return new Caller(files, () -> List.of(pd), httpTimeout);
  }

  String scheme() {
    return files.isOn() ? "https://" : "http://";
  }

  /// For the product's classes.
  public Tls tls() {
    return Tls.once(files);
  }

  /// The comma-separated addresses of PD.
  public String pdAddresses() {
    return String.join(",", pds.get());
  }

  /// A [patient][CairnClients#patient] client.
  public CairnClientBuilder client() {
    return withTls(CairnClients.patient(pdAddresses()));
  }

  /// Adds the certificate to a client with other timeouts.
  public CairnClientBuilder withTls(CairnClientBuilder client) {
    return files.isOn()
        ? client.tls(Path.of(files.caPath()), Path.of(files.certPath()), Path.of(files.keyPath()))
        : client;
  }

  /// A new connection of the kind that commands use.
  public ClusterConnection connect(Duration timeout) {
    return ClusterConnection.connect(pds.get(), timeout, 1, tls());
  }

  /// An HTTP API server in this JVM, not started yet.
  public HttpApiServer httpServer(String keyspace, Supplier<CairnClientBuilder> clients) {
    return new HttpApiServer(
        new HttpApiConfig(
            new HostPort("127.0.0.1", 0),
            pds.get(),
            tls(),
            _ -> clients.get(),
            keyspace,
            RealCluster.DEADLINE,
            RealCluster.DEADLINE));
  }

  /// A new HTTP client, which keeps its connections open.
  public Http http(Duration timeout) {
    return new Http(files.isOn() ? tls().forHttp() : null, timeout, timeout);
  }

  /// Sends a request on a new connection.
  public Http.Response send(String method, String addressAndPath, String json) {
    try (var http = http(httpTimeout)) {
      return http.send(method, scheme() + addressAndPath, json);
    }
  }

  /// Sends a GET on a new connection.
  public Http.Response get(String addressAndPath) {
    return send("GET", addressAndPath, "");
  }

  /// A command's flags for the certificate. `prefix` is `--`, or `--to-` for a standby.
  public List<String> tlsFlags(String prefix) {
    return files.isOn()
        ? List.of(
            prefix + "ca-path=" + files.caPath(),
            prefix + "cert-path=" + files.certPath(),
            prefix + "key-path=" + files.keyPath())
        : List.of();
  }

  /// The arguments, followed by PD's addresses and the certificate.
  public List<String> line(String... arguments) {
    var line = new ArrayList<>(List.of(arguments));
    line.addAll(List.of("--pd", pdAddresses()));
    line.addAll(tlsFlags("--"));
    return line;
  }

  /// Runs the [#line] in this JVM.
  public Command cairn(String... arguments) {
    return Command.cairn(line(arguments));
  }

  /// The same with `--timeout`.
  public Command cairn(Duration timeout, String... arguments) {
    return cairn(ObjectArrays.concat(arguments, "--timeout=" + timeout.toSeconds() + "s"));
  }
}
