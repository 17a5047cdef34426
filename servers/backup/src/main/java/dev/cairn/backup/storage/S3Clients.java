package dev.cairn.backup.storage;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import javax.net.ssl.HttpsURLConnection;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;

/// Configures the AWS SDK so that it also works with other S3 servers.
final class S3Clients {
  private S3Clients() {}

  static S3Client create(S3Url url, S3Limits limits) {
    var retries =
        AwsRetryStrategy.standardRetryStrategy().toBuilder().maxAttempts(limits.attempts()).build();
    var tls = new AbortableTlsSockets(HttpsURLConnection.getDefaultSSLSocketFactory());
    var builder =
        S3Client.builder()
            .httpClient(UrlConnectionHttpClient.create(uri -> connection(uri, tls, limits)))
            .overrideConfiguration(
                client -> client.retryStrategy(retries).apiCallTimeout(limits.requestTimeout()))
            // Many servers reject the checksum trailers and chunked uploads that are the SDK's
            // default. Uploads carry Content-MD5 instead.
            .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
            .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
            // HttpURLConnection discards the server's explanation if it refuses to continue.
            .serviceConfiguration(
                s3 -> s3.chunkedEncodingEnabled(false).expectContinueEnabled(false))
            .forcePathStyle(url.pathStyle());
    if (url.endpoint() != null) {
      builder.endpointOverride(url.endpoint());
    }
    if (url.region() != null) {
      builder.region(Region.of(url.region()));
    }
    if (url.credentials() != null) {
      builder.credentialsProvider(StaticCredentialsProvider.create(credentials(url.credentials())));
    }
    try {
      return builder.build();
    } catch (SdkException e) {
      var hint = url.region() == null ? " (add region= to the URL, or set AWS_REGION)" : "";
      throw new StorageException("cannot open " + url.location() + hint + ": " + e.getMessage(), e);
    }
  }

  private static HttpURLConnection connection(URI uri, AbortableTlsSockets tls, S3Limits limits) {
    try {
      var connection = (HttpURLConnection) uri.toURL().openConnection();
      int idleMillis = Math.toIntExact(limits.idleTimeout().toMillis());
      connection.setConnectTimeout(idleMillis);
      connection.setReadTimeout(idleMillis);
      if (connection instanceof HttpsURLConnection secure) {
        secure.setSSLSocketFactory(tls);
      }
      return connection;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static AwsCredentials credentials(S3Url.Credentials given) {
    return given.sessionToken() == null
        ? AwsBasicCredentials.create(given.accessKey(), given.secretKey())
        : AwsSessionCredentials.create(given.accessKey(), given.secretKey(), given.sessionToken());
  }
}
