package dev.cairn.backup.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.base.env.Env;
import dev.cairn.base.env.SystemEnv;
import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Parses URLs; nothing here opens an S3 client.
final class StorageUrlTest {
  @Test
  void allParametersAreParsed() {
    var url =
        S3Url.parse(
            "s3://bucket/a/b/?endpoint=http%3A%2F%2F127.0.0.1:1&region=eu-west-1&access-key=id"
                + "&secret-access-key=SECRET+/%26=&session-token=t&force-path-style=false"
                + "&sse=aws:kms&sse-kms-key-id=alias/k");
    var sse = new S3WriteOptions(null, null, "aws:kms", "alias/k");
    var credentials = new S3Url.Credentials("id", "SECRET+/&=", "t");
    var endpoint = URI.create("http://127.0.0.1:1");
    assertThat(url)
        .isEqualTo(new S3Url("bucket", "a/b/", endpoint, "eu-west-1", credentials, false, sse));
    assertThat(url.location()).isEqualTo("s3://bucket/a/b");
    assertThat(url.toString()).doesNotContain("SECRET");
  }

  @Test
  void aKeyFileOrServerSideEncryptionCountsAsEncrypted() {
    assertThat(new StorageConfig("s3://bucket?region=r&sse=AES256", "").isEncrypted()).isTrue();
    assertThat(new StorageConfig("/backup", "/key").isEncrypted()).isTrue();
    assertThat(new StorageConfig("s3://bucket?region=r", "").isEncrypted()).isFalse();
  }

  @Test
  void anEndpointImpliesPathStyleAndARegion() {
    var plain = new S3WriteOptions(null, null, null, null);
    assertThat(S3Url.parse("s3://bucket"))
        .isEqualTo(new S3Url("bucket", "", null, null, null, false, plain));
    assertThat(S3Url.parse("s3://bucket/?endpoint=http://[::1]"))
        .isEqualTo(
            new S3Url("bucket", "", URI.create("http://[::1]"), "us-east-1", null, true, plain));
  }

  @ParameterizedTest
  @CsvSource({
    "s3://, bucket name",
    "s3://id:SECRET@bucket/p, bucket name",
    "s3://bucket/../p, prefix",
    "s3://bucket/p&secret-access-key=SECRET, prefix",
    "s3://bucket?region=r&secret=SECRET, parameter 2 is unknown",
    "s3://bucket?access-key=id&secret-access-key=a&SECRET, parameter 3 is unknown",
    "s3://bucket?secret-access-key=SECRET, need both",
    "s3://bucket?session-token=SECRET, need both",
    "s3://bucket?session-token=SECRET%0A, printable",
    "s3://bucket?session-token=%SECRET, percent escape",
    "s3://bucket?region=, needs a value",
    "s3://bucket?sse=SECRET, sse must be",
    "s3://bucket?sse=AES256&sse-kms-key-id=k, needs sse=aws:kms",
    "s3://bucket?region=a&region=b, given twice",
    "s3://bucket?region=a/b, region may contain",
    "s3://bucket?force-path-style=SECRET, true or false",
    "s3://bucket?endpoint=127.0.0.1:1, endpoint must be",
    "s3://bucket?endpoint=http://127.0.0.1:99999, endpoint must be",
    "s3://bucket?endpoint=http://id:SECRET@127.0.0.1, endpoint must be"
  })
  void anInvalidS3UrlIsRefusedWithoutItsSecrets(String url, String reason) {
    assertThatThrownBy(() -> S3Url.parse(url))
        .isInstanceOf(StorageException.class)
        .hasMessageContaining(reason)
        .hasMessageNotContaining("SECRET")
        .hasNoCause();
    assertThat(new StorageConfig(url, "").toString()).doesNotContain("SECRET");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "local://",
        "gcs://bucket?key=SECRET",
        "ftp://id:SECRET@host",
        "s3:/bucket",
        "bucket/p?secret-access-key=SECRET"
      })
  void otherLocationsAreRefusedWithoutTheirSecrets(String url) {
    assertThatThrownBy(
            () -> Storages.open(new StorageConfig(url, "").toAbsolute(), SystemEnv.create()))
        .isInstanceOf(StorageException.class)
        .hasMessageContaining("unsupported storage")
        .hasMessageNotContaining("SECRET");
  }

  @Test
  void aDirectoryWorksWithoutTheSdk(@TempDir Path directory)
      throws IOException, ReflectiveOperationException {
    URL[] withoutSdk = {source(Storages.class), source(Env.class)};
    try (var loader = new URLClassLoader(withoutSdk, ClassLoader.getPlatformClassLoader())) {
      var configType = loader.loadClass(StorageConfig.class.getName());
      var config = configType.getConstructors()[0].newInstance(directory.toString(), "");
      var env = loader.loadClass(SystemEnv.class.getName()).getMethod("create").invoke(null);
      var storage =
          loader
              .loadClass(Storages.class.getName())
              .getMethod("open", configType, env.getClass())
              .invoke(null, config, env);
      loader
          .loadClass(ExternalStorage.class.getName())
          .getMethod("write", String.class, byte[].class)
          .invoke(storage, "a", new byte[1]);
    }
    assertThat(directory.resolve("a")).hasSize(1);
  }

  private static URL source(Class<?> type) {
    return type.getProtectionDomain().getCodeSource().getLocation();
  }
}
