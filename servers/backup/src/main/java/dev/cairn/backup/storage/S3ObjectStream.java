package dev.cairn.backup.storage;

import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.exception.RetryableException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.http.AbortableInputStream;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.S3Exception;

/// Reads an S3 object with one request for each range, so that no connection waits for a slow
/// reader and a retry repeats little. Not thread-safe.
final class S3ObjectStream extends StreamingStorage.BlockStream {
  static final int RANGE_BYTES = 4 << 20;

  private static final int RANGE_NOT_SATISFIABLE = 416;
  private static final Pattern CONTENT_RANGE =
      Pattern.compile("bytes (\\d{1,18})-(\\d{1,18})/(\\d{1,18})");

  private final S3Client client;
  private final S3Retries retries;
  private final GetObjectRequest object;
  private final Function<RuntimeException, StorageException> failure;
  private Range range = new Range(0, new byte[0], 0, null);
  private int consumed;

  /// The bytes from `start` on, of an object with this size and entity tag.
  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Range(long start, byte[] bytes, long objectSize, @Nullable String tag) {
    long end() {
      return start + bytes.length;
    }
  }

  /// @param failure names the object in an error
  S3ObjectStream(
      S3Client client,
      S3Retries retries,
      GetObjectRequest object,
      Function<RuntimeException, StorageException> failure) {
    this.client = client;
    this.retries = retries;
    this.object = object;
    this.failure = failure;
  }

  /// Reads the first range. Returns false if the object does not exist.
  boolean open() {
    try {
      range = request(0);
    } catch (NoSuchKeyException _) {
      return false;
    } catch (SdkException | UncheckedIOException e) {
      // An empty object has no first byte.
      if (!(e instanceof S3Exception refused && refused.statusCode() == RANGE_NOT_SATISFIABLE)) {
        throw failure.apply(e);
      }
    }
    return true;
  }

  @Override
  public int read(byte[] buffer, int offset, int length) {
    if (length == 0) {
      return 0;
    }
    if (consumed == range.bytes().length) {
      if (range.end() >= range.objectSize()) {
        return -1;
      }
      range = nextRange();
      consumed = 0;
    }
    int read = Math.min(length, range.bytes().length - consumed);
    System.arraycopy(range.bytes(), consumed, buffer, offset, read);
    consumed += read;
    return read;
  }

  private Range nextRange() {
    Range next;
    try {
      next = request(range.end());
    } catch (SdkException | UncheckedIOException e) {
      throw failure.apply(e);
    }
    if (next.objectSize() != range.objectSize() || !Objects.equals(next.tag(), range.tag())) {
      throw failure.apply(new StorageException("the object changed during the read"));
    }
    return next;
  }

  private Range request(long start) {
    var bytes = "bytes=" + start + "-" + (start + RANGE_BYTES - 1);
    return retries.call(() ->
        client.getObject(
            object.toBuilder().range(bytes).build(),
            (response, body) -> receive(start, response, body)));
  }

  /// Runs inside the request, so that its timeout and retries also cover the body.
  private static Range receive(long start, GetObjectResponse response, AbortableInputStream body) {
    long first = 0;
    long length = Objects.requireNonNullElse(response.contentLength(), -1L);
    long size = length;
    var declared = CONTENT_RANGE.matcher(Objects.requireNonNullElse(response.contentRange(), ""));
    if (declared.matches()) {
      first = Long.parseLong(declared.group(1));
      length = Long.parseLong(declared.group(2)) + 1 - first;
      size = Long.parseLong(declared.group(3));
    }
    boolean advances = length > 0 || (length == 0 && size == 0);
    if (first != start || length > RANGE_BYTES || !advances) {
      body.abort();
      throw SdkException.create("the server did not return the requested range of bytes", null);
    }
    try {
      byte[] bytes = new byte[(int) length];
      int read = body.readNBytes(bytes, 0, bytes.length);
      if (read < length) {
        throw new EOFException("received " + read + " of " + length + " bytes");
      }
      return new Range(start, bytes, size, response.eTag());
    } catch (IOException e) {
      throw RetryableException.create("the download failed: " + e.getMessage(), e);
    }
  }
}
