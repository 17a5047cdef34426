package dev.cairn.backup.storage;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;

/// S3Proxy in a child process, on a free loopback port, with one bucket in memory. It checks
/// request signatures. The build fetches it in the full and soak tiers and for tests selected by
/// name.
public final class S3Server implements AutoCloseable {
  public static final String BUCKET = "backups";
  public static final String ACCESS_KEY = "test-access-key";
  public static final String SECRET_KEY = "test+secret/key";

  private static final Pattern LISTENING = Pattern.compile("Started .*\\{([\\d.]+:\\d+)}");

  private final Process process;
  private final String endpoint;

  private S3Server(Process process, String endpoint) {
    this.process = process;
    this.endpoint = endpoint;
  }

  /// Returns once the bucket exists. The server's configuration is written to `directory`.
  public static S3Server start(Path directory) throws IOException {
    return start(directory, "127.0.0.1");
  }

  /// Listens on `address` instead, which is that of the test JVM in a test's own network.
  public static S3Server start(Path directory, String address) throws IOException {
    var jar = Path.of(System.getProperty("cairn.s3proxy", ""));
    if (!Files.isRegularFile(jar)) {
      throw new IOException("S3Proxy is missing at '" + jar + "'; run ./cairn test --full");
    }
    var properties = directory.resolve("s3proxy.properties");
    Files.writeString(
        properties,
        """
        s3proxy.endpoint=http://%s:0
        s3proxy.authorization=aws-v4
        s3proxy.identity=%s
        s3proxy.credential=%s
        jclouds.provider=transient
        jclouds.identity=unused
        jclouds.credential=unused
        """
            .formatted(address, ACCESS_KEY, SECRET_KEY));
    var process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-jar",
                jar.toString(),
                "--properties",
                properties.toString())
            .redirectErrorStream(true)
            .start();
    Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly));
    var server = new S3Server(process, "http://" + awaitAddress(process));
    try (var client = server.client()) {
      client.createBucket(create -> create.bucket(BUCKET));
    }
    return server;
  }

  @SuppressWarnings("JdkObsolete") // Two threads share the output.
  private static String awaitAddress(Process process) throws IOException {
    var address = new CompletableFuture<String>();
    var output = new StringBuffer();
    Thread.ofPlatform().daemon().start(() -> readOutput(process, output, address));
    try {
      return address.orTimeout(2, TimeUnit.MINUTES).join();
    } catch (CompletionException e) {
      process.destroyForcibly();
      throw new IOException("S3Proxy did not start:\n" + output, e);
    }
  }

  private static void readOutput(
      Process process, StringBuffer output, CompletableFuture<String> address) {
    try (var lines = process.inputReader()) {
      for (var line = lines.readLine(); line != null; line = lines.readLine()) {
        var listening = LISTENING.matcher(line);
        if (listening.find()) {
          address.complete(listening.group(1));
        } else if (!address.isDone()) {
          output.append(line).append('\n');
        }
      }
      address.completeExceptionally(new IOException("the process ended"));
    } catch (IOException e) {
      address.completeExceptionally(e);
    }
  }

  /// A storage URL with the endpoint and credentials.
  public String url(String prefix) {
    return "s3://%s/%s?endpoint=%s&access-key=%s&secret-access-key=%s"
        .formatted(BUCKET, prefix, endpoint, ACCESS_KEY, SECRET_KEY);
  }

  /// A client for inspecting the bucket. The caller closes it.
  public S3Client client() {
    return S3Client.builder()
        .endpointOverride(URI.create(endpoint))
        .forcePathStyle(true)
        .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
        .region(Region.US_EAST_1)
        .credentialsProvider(
            StaticCredentialsProvider.create(AwsBasicCredentials.create(ACCESS_KEY, SECRET_KEY)))
        .build();
  }

  @Override
  public void close() {
    var _ = process.destroyForcibly().onExit().join();
  }
}
