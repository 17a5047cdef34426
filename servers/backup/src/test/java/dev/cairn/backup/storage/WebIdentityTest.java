package dev.cairn.backup.storage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.net.httpserver.HttpServer;
import dev.cairn.base.env.SystemEnv;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// One server on loopback plays both STS and S3.
final class WebIdentityTest {
  private static final String CREDENTIALS =
      """
      <AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials>
      <AccessKeyId>assumed</AccessKeyId><SecretAccessKey>secret</SecretAccessKey>
      <SessionToken>session</SessionToken><Expiration>2100-01-01T00:00:00Z</Expiration>
      </Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>
      """;

  @Test
  void thePodsTokenIsExchangedForCredentials(@TempDir Path directory) throws IOException {
    assumeTrue(System.getenv("AWS_ACCESS_KEY_ID") == null, "keys in the environment come first");
    var requests = new CopyOnWriteArrayList<String>();
    var server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            boolean isSts = exchange.getRequestMethod().equals("POST");
            requests.add(
                isSts
                    ? new String(exchange.getRequestBody().readAllBytes(), UTF_8)
                    : exchange.getRequestHeaders().getFirst("Authorization"));
            exchange.sendResponseHeaders(200, 0);
            exchange
                .getResponseBody()
                .write((isSts ? CREDENTIALS : "<ListBucketResult/>").getBytes(UTF_8));
          }
        });
    server.start();
    var endpoint = "http://127.0.0.1:" + server.getAddress().getPort();
    var properties =
        Map.of(
            "aws.webIdentityTokenFile",
            Files.writeString(directory.resolve("token"), "pod-token").toString(),
            "aws.roleArn",
            "arn:aws:iam::123456789012:role/backup",
            "aws.endpointUrlSts",
            endpoint,
            "aws.region",
            "us-east-1",
            "aws.disableEc2Metadata",
            "true");
    properties.forEach(System::setProperty);
    try (var storage =
        Storages.open(
            new StorageConfig("s3://bucket/a?endpoint=" + endpoint, ""), SystemEnv.create())) {
      assertThat(storage.list("")).isEmpty();
    } finally {
      properties.keySet().forEach(System::clearProperty);
      server.stop(0);
    }
    assertThat(requests.getFirst()).contains("WebIdentityToken=pod-token");
    assertThat(requests.getLast()).contains("Credential=assumed/");
  }
}
