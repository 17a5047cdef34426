package dev.cairn.pd.api.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.server.Server;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class TargetRewriterTest {
  private static final String SCAN = "/pd/api/v1/regions/key";

  @ParameterizedTest
  @EnumSource(HttpClient.Version.class)
  void everyRequestOfAConnectionIsRewritten(HttpClient.Version version)
      throws IOException, InterruptedException {
    try (var server =
            Server.builder()
                .http(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .childChannelPipelineCustomizer(pipeline -> TargetRewriter.install(pipeline, false))
                .service(SCAN, (context, _) -> HttpResponse.of(String.valueOf(context.query())))
                .build();
        var client = HttpClient.newBuilder().version(version).build()) {
      server.start().join();
      var uri =
          URI.create("http://127.0.0.1:" + server.activeLocalPort() + SCAN + "?key=t%00+&limit=1");
      for (int i = 0; i < 3; i++) {
        var response = client.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString());
        assertThat(response.version()).isEqualTo(version);
        assertThat(response.body()).isEqualTo("format=hex&key=740020&limit=1");
      }
    }
  }

  @Test
  void otherTargetsAreUnchanged() {
    assertThat(
            new String[] {
              SCAN + "?key=63&format=hex",
              SCAN + "?key=%0",
              SCAN + "?key=%zz",
              "/pd/api/v1/stores?key=a"
            })
        .allSatisfy(target -> assertThat(BinaryKeyTargets.toHex(target)).isEqualTo(target));
  }
}
