package dev.cairn.it.access;

import static org.assertj.core.api.Assertions.assertThat;

import com.linecorp.armeria.client.UnprocessedRequestException;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.server.Server;
import dev.cairn.base.env.Env;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.it.cluster.Openssl;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.pd.api.tls.PdTls;
import dev.cairn.rpc.tls.Tls;
import dev.cairn.rpc.tls.TlsConfig;
import io.fabric8.kubernetes.api.model.Service;
import io.netty.handler.ssl.ClientAuth;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Provider;
import java.security.Security;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Work that is repeated for each connection or reload must not include expensive cryptography.
final class TlsWorkIT {
  private final RecordingProvider provider = new RecordingProvider();
  private final Env env = SystemEnv.create();
  @TempDir private Path home;
  private Tls tls;

  /// Offers no algorithm, but records which ones the JVM looks for.
  private static final class RecordingProvider extends Provider {
    final Set<String> requests = ConcurrentHashMap.newKeySet();
    final Set<Thread> signers = ConcurrentHashMap.newKeySet();

    RecordingProvider() {
      super("recording", "1", "");
    }

    @Override
    public Service getService(String type, String algorithm) {
      requests.add(algorithm);
      if (type.equals("Signature")) {
        signers.add(Thread.currentThread());
      }
      return null;
    }
  }

  @BeforeEach
  void loadCertificates() {
    var authority = new Openssl(home);
    authority.issue("pd", "pd");
    Security.insertProviderAt(provider, 1);
    tls =
        Tls.once(
            new TlsConfig(
                authority.file("ca.pem"),
                authority.file("pd.pem"),
                authority.file("pd.key"),
                List.of()));
  }

  @AfterEach
  void removeTheProvider() {
    Security.removeProvider(provider.getName());
  }

  @Test
  void aReloadDoesNotTestAnUnchangedKeyAgain() throws IOException {
    assertThat(provider.signers.remove(Thread.currentThread())).isTrue();
    var authorities = Files.readString(home.resolve("ca.pem"));
    Files.writeString(home.resolve("ca.pem"), authorities + authorities);
    RealCluster.awaiting("the reload")
        .until(() -> {
          tls.refresh();
          return tls.credentials().authorities().size() == 2;
        });
    assertThat(provider.signers).doesNotContain(Thread.currentThread());
  }

  @Test
  void pdsOnlyConnectionDerivesNoKeyFromAPassword() {
    // Netty tests its native library once, with a key store.
    tls.forServer();
    provider.requests.clear();
    try (var pdTls = new PdTls(tls, null, env.loops())) {
      var builder =
          Server.builder()
              .https(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
              .service("/", (_, _) -> HttpResponse.of("ok"));
      pdTls.secure(builder, ClientAuth.REQUIRE);
      try (var server = builder.build()) {
        server.start().join();
        var client =
            pdTls
                .client(URI.create("https://127.0.0.1:" + server.activeLocalPort()))
                .responseTimeout(RealCluster.DEADLINE)
                .build()
                .blocking();
        assertThat(
                RealCluster.awaiting("a connection")
                    .ignoreException(UnprocessedRequestException.class)
                    .until(() -> client.get("/"), _ -> true)
                    .contentUtf8())
            .isEqualTo("ok");
      }
    }
    assertThat(provider.requests).isNotEmpty().noneMatch(algorithm -> algorithm.startsWith("PBE"));
  }
}
