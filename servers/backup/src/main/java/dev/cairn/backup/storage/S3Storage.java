package dev.cairn.backup.storage;

import dev.cairn.base.env.Env;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.RetryableException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.AbortableInputStream;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.UploadPartRequest;

/// External storage below a prefix of an S3 bucket, which must exist.
final class S3Storage implements StreamingStorage {
  /// Larger objects are uploaded in parts of this size. S3 requires at least 5 MiB.
  static final int PART_BYTES = 8 << 20;

  /// The statuses of a write whose condition does not hold, or is not implemented.
  private static final Set<Integer> CONDITION_REFUSED = Set.of(404, 412, 501);

  private final S3Url url;
  private final int pageSize;
  private final S3WriteOptions options;
  private final S3Client client;
  private final S3Retries retries;

  S3Storage(S3Url url, S3Limits limits, OutageWait wait, Env env) {
    this(url, url.writeOptions(), limits, wait, env);
  }

  S3Storage(S3Url url, S3WriteOptions options, S3Limits limits, OutageWait wait, Env env) {
    this.url = url;
    this.options = options;
    pageSize = limits.pageSize();
    retries = new S3Retries(wait, env, url.location());
    client = S3Clients.create(url, limits);
  }

  @Override
  public void write(String name, byte[] data) {
    ObjectRules.checkName(name);
    ObjectRules.checkSize(name, data.length, location());
    upload(name, new ByteArrayInputStream(data), Math.min(PART_BYTES, data.length + 1));
  }

  @Override
  public void writeStream(String name, InputStream content) {
    upload(name, content, PART_BYTES);
  }

  /// @param bufferBytes [#PART_BYTES], or more than the content has
  private void upload(String name, InputStream content, int bufferBytes) {
    var key = key(name);
    try {
      byte[] buffer = new byte[bufferBytes];
      int length = content.readNBytes(buffer, 0, buffer.length);
      if (length == PART_BYTES) {
        putInParts(key, buffer, content);
      } else {
        put(key, buffer, length, _ -> {});
      }
    } catch (SdkException | UncheckedIOException | IOException e) {
      throw failure("write " + name + " to", e);
    }
  }

  private void put(
      String key, byte[] data, int length, Consumer<PutObjectRequest.Builder> condition) {
    var request =
        PutObjectRequest.builder()
            .bucket(url.bucket())
            .key(key)
            .contentMD5(md5(data, length))
            .storageClass(options.storageClass())
            .acl(options.acl())
            .serverSideEncryption(options.encryption())
            .ssekmsKeyId(options.kmsKeyId())
            .applyMutation(condition)
            .build();
    retries.call(() -> client.putObject(request, body(data, length)));
  }

  @Override
  public void writeChecked(String name, byte[] data, Runnable check) {
    var key = key(name);
    ObjectRules.checkSize(name, data.length, location());
    try {
      var tag = entityTag(key);
      check.run();
      while (!putIfUnchanged(key, data, tag)) {
        var refusedTag = tag;
        tag = entityTag(key);
        check.run();
        if (tag.equals(refusedTag)) {
          // The server has refused a condition that holds, so it does not support conditions.
          write(name, data);
          return;
        }
      }
    } catch (SdkException | UncheckedIOException e) {
      throw failure("write " + name + " to", e);
    }
  }

  /// Empty if there is no such object.
  private String entityTag(String key) {
    try {
      var found = retries.call(() -> client.headObject(head -> head.bucket(url.bucket()).key(key)));
      return Objects.requireNonNullElse(found.eTag(), "");
    } catch (NoSuchKeyException _) {
      return "";
    }
  }

  private boolean putIfUnchanged(String key, byte[] data, String tag) {
    try {
      put(
          key,
          data,
          data.length,
          tag.isEmpty() ? put -> put.ifNoneMatch("*") : put -> put.ifMatch(tag));
      return true;
    } catch (AwsServiceException e) {
      if (CONDITION_REFUSED.contains(e.statusCode())) {
        return false;
      }
      throw e;
    }
  }

  /// @param buffer holds the first part
  private void putInParts(String key, byte[] buffer, InputStream rest) throws IOException {
    var id =
        retries
            .call(() ->
                client.createMultipartUpload(start ->
                    start
                        .bucket(url.bucket())
                        .key(key)
                        .storageClass(options.storageClass())
                        .acl(options.acl())
                        .serverSideEncryption(options.encryption())
                        .ssekmsKeyId(options.kmsKeyId())))
            .uploadId();
    try {
      var parts = new ArrayList<CompletedPart>();
      var request = UploadPartRequest.builder().bucket(url.bucket()).key(key).uploadId(id);
      for (int length = PART_BYTES; length > 0; length = rest.readNBytes(buffer, 0, PART_BYTES)) {
        int number = parts.size() + 1;
        request.partNumber(number).contentMD5(md5(buffer, length));
        var part = body(buffer, length);
        var tag = retries.call(() -> client.uploadPart(request.build(), part)).eTag();
        parts.add(CompletedPart.builder().partNumber(number).eTag(tag).build());
      }
      retries.call(() ->
          client.completeMultipartUpload(end ->
              end.bucket(url.bucket())
                  .key(key)
                  .uploadId(id)
                  .multipartUpload(upload -> upload.parts(parts))));
    } catch (RuntimeException | IOException e) {
      try {
        client.abortMultipartUpload(abort -> abort.bucket(url.bucket()).key(key).uploadId(id));
      } catch (SdkException | UncheckedIOException cleanup) {
        e.addSuppressed(cleanup);
      }
      throw e;
    }
  }

  private static RequestBody body(byte[] data, int length) {
    return RequestBody.fromContentProvider(
        () -> new ByteArrayInputStream(data, 0, length), length, "application/octet-stream");
  }

  private static String md5(byte[] data, int length) {
    try {
      var digest = MessageDigest.getInstance("MD5");
      digest.update(data, 0, length);
      return Base64.getEncoder().encodeToString(digest.digest());
    } catch (NoSuchAlgorithmException e) {
      throw new StorageException("S3 uploads need MD5, which this Java runtime lacks", e);
    }
  }

  @Override
  public byte @Nullable [] read(String name) {
    var key = key(name);
    try {
      return retries.call(() ->
          client.getObject(
              get -> get.bucket(url.bucket()).key(key),
              (response, body) -> download(name, response, body)));
    } catch (NoSuchKeyException _) {
      return null;
    } catch (SdkException | UncheckedIOException e) {
      throw e.getCause() instanceof StorageException tooLarge
          ? tooLarge
          : failure("read " + name + " from", e);
    }
  }

  /// Runs inside the request, so that its timeout and retries also cover the body.
  private byte[] download(String name, GetObjectResponse response, AbortableInputStream body) {
    long declared = Objects.requireNonNullElse(response.contentLength(), 0L);
    try {
      ObjectRules.checkSize(name, declared, location());
      byte[] data = body.readNBytes(OBJECT_BYTES_MAX + 1);
      ObjectRules.checkSize(name, data.length, location());
      if (data.length < declared) {
        throw new EOFException("received " + data.length + " of " + declared + " bytes");
      }
      return data;
    } catch (StorageException e) {
      body.abort();
      throw e;
    } catch (IOException e) {
      throw RetryableException.create("the download failed: " + e.getMessage(), e);
    }
  }

  @Override
  public @Nullable InputStream openStream(String name) {
    var object = GetObjectRequest.builder().bucket(url.bucket()).key(key(name)).build();
    var stream =
        new S3ObjectStream(client, retries, object, e -> failure("read " + name + " from", e));
    return stream.open() ? stream : null;
  }

  @Override
  public List<String> list(String directory) {
    var names = new ArrayList<String>();
    forEachName(directory, names::add);
    return names.stream().sorted().toList();
  }

  @Override
  public void forEachName(String directory, Consumer<String> action) {
    ObjectRules.checkDirectory(directory);
    var prefix = url.prefix() + directory;
    String token = null;
    do {
      var page = listPage(prefix, token);
      page.contents().stream()
          .filter(object -> object.key().startsWith(prefix))
          .map(object -> object.key().substring(url.prefix().length()))
          .filter(ObjectRules::isName)
          .forEach(action);
      token = page.nextContinuationToken();
    } while (token != null && !token.isEmpty());
  }

  private ListObjectsV2Response listPage(String prefix, @Nullable String token) {
    try {
      return retries.call(() ->
          client.listObjectsV2(list ->
              list.bucket(url.bucket()).prefix(prefix).maxKeys(pageSize).continuationToken(token)));
    } catch (SdkException | UncheckedIOException e) {
      throw failure("list", e);
    }
  }

  @Override
  public void delete(String name) {
    var key = key(name);
    try {
      retries.call(() -> client.deleteObject(delete -> delete.bucket(url.bucket()).key(key)));
    } catch (NoSuchKeyException _) {
      // AWS reports success for a missing object, but not every server does.
    } catch (SdkException | UncheckedIOException e) {
      throw failure("delete " + name + " from", e);
    }
  }

  private String key(String name) {
    ObjectRules.checkName(name);
    return url.prefix() + name;
  }

  private StorageException failure(String action, Exception cause) {
    var code =
        cause instanceof AwsServiceException refused && refused.awsErrorDetails() != null
            ? refused.awsErrorDetails().errorCode()
            : null;
    var message =
        "cannot %s %s%s: %s%s"
            .formatted(
                action,
                location(),
                url.endpoint() == null ? "" : " at " + url.endpoint(),
                code == null ? "" : code + ": ",
                cause.getMessage());
    return retries.isOutage(cause)
        ? new StorageUnavailableException(message, cause)
        : new StorageException(message, cause);
  }

  @Override
  public String location() {
    return url.location();
  }

  @Override
  public void close() {
    client.close();
  }
}
