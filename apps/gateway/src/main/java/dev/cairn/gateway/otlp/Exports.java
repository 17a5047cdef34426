package dev.cairn.gateway.otlp;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonProcessingException;
import dev.cairn.base.env.Loops;
import dev.cairn.gateway.config.GatewayConfig;
import dev.cairn.gateway.mapping.Problem;
import dev.cairn.gateway.otlp.Outcome.Code;
import dev.cairn.gateway.source.Intake;
import dev.cairn.gateway.source.SecretFile;
import dev.cairn.gateway.storage.Inbox;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufInputStream;
import io.opentelemetry.proto.collector.metrics.v1.ExportMetricsServiceRequest;
import java.io.IOException;
import java.io.InputStream;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.zip.GZIPInputStream;
import java.util.zip.InflaterInputStream;
import org.jspecify.annotations.Nullable;

/// Admits, decodes and queues the exports of all protocols. Thread-safe.
final class Exports implements AutoCloseable {
  static final Set<String> ENCODINGS = Set.of("identity", "gzip", "deflate");

  // These limit the requests that have yet to reach the inbox.
  private static final int ARRIVING_MAX = 64;
  private static final int ARRIVING_BYTES_MAX = 64 << 20;

  private static final Duration INBOX_WAIT = Duration.ofMillis(200);
  private static final Outcome BUSY =
      Code.UNAVAILABLE.because("the gateway's queue is full; retry later");
  private static final Outcome CROWDED =
      Code.UNAVAILABLE.because(
          "too many exports are arriving at once for otlp.max-export-size; retry later");
  private static final Outcome STOPPING =
      Code.UNAVAILABLE.because("the gateway is stopping; retry later");

  private final GatewayConfig.Otlp config;
  private final Intake intake;
  private final String token;
  private final Semaphore arriving;

  /// One thread, as a parsed request can take many times its size.
  private final Loops.Pool parser;

  private volatile boolean isStopping;

  /// A request's body, which lies outside the heap.
  ///
  /// @param encoding one of [#ENCODINGS]
  record Body(Protocol protocol, String encoding, ByteBuf bytes) {}

  Exports(GatewayConfig.Otlp config, Intake intake, Loops loops) {
    this.config = config;
    this.intake = intake;
    this.token = SecretFile.read(config.tokenPath());
    this.arriving = new Semaphore(Math.min(ARRIVING_BYTES_MAX / bytesMax(), ARRIVING_MAX));
    this.parser = loops.pool(OtlpSource.NAME, 1, ARRIVING_MAX, intake.onFatal());
  }

  int bytesMax() {
    return (int) config.maxExportSize().bytes();
  }

  /// `header` has one character for each byte.
  boolean isAuthorized(String header) {
    return token.isEmpty()
        || MessageDigest.isEqual(("Bearer " + token).getBytes(UTF_8), header.getBytes(ISO_8859_1));
  }

  /// Takes a place for a body, or returns why not. [#submit] and [#discard] free it.
  @Nullable Outcome admit() {
    if (isStopping) {
      return STOPPING;
    }
    if (!intake.clock().isKnown()) {
      return Code.UNAVAILABLE.because("the gateway has yet to reach its cluster; retry later");
    }
    return arriving.tryAcquire() ? null : CROWDED;
  }

  void discard(Body body) {
    body.bytes.release();
    arriving.release();
  }

  /// Calls `respond` once, on any thread, unless the gateway stops before the write.
  void submit(Body body, Consumer<Outcome> respond) {
    boolean isQueued =
        parser.tryExecute(() -> {
          try {
            var refusal = isStopping ? STOPPING : queue(body, respond);
            if (refusal != null) {
              respond.accept(refusal);
            }
          } finally {
            discard(body);
          }
        });
    if (!isQueued) {
      discard(body);
      respond.accept(BUSY);
    }
  }

  private @Nullable Outcome queue(Body body, Consumer<Outcome> respond) {
    ExportMetricsServiceRequest request;
    try (var message = open(body)) {
      var bytes = message.readNBytes(bytesMax() + 1);
      if (bytes.length > bytesMax()) {
        return tooLarge();
      }
      request =
          body.protocol == Protocol.JSON
              ? OtlpJson.parse(bytes)
              : ExportMetricsServiceRequest.parseFrom(bytes);
    } catch (JsonProcessingException e) {
      return invalid("invalid OTLP JSON: " + e.getOriginalMessage());
    } catch (IOException e) {
      return invalid("cannot decode the export: " + e.getMessage());
    }
    var content = OtlpReadings.convert(request, config, intake.clock().now());
    var rejections = content.rejections();
    Runnable acknowledge =
        () -> {
          rejections.report(OtlpSource.NAME, intake.tally());
          respond.accept(new Outcome(Code.OK, rejections.message(), rejections.count()));
        };
    var message = Inbox.Message.of(OtlpSource.NAME, content, 0, acknowledge);
    return intake.inbox().offer(message, INBOX_WAIT) ? null : BUSY;
  }

  private static InputStream open(Body body) throws IOException {
    var bytes = body.bytes;
    var encoding = body.encoding;
    if (body.protocol == Protocol.GRPC) {
      if (bytes.readableBytes() < Protocol.GRPC_PREFIX_BYTES) {
        throw new IOException("the call has no message");
      }
      encoding = bytes.readBoolean() ? encoding : "identity";
      if (bytes.readInt() != bytes.readableBytes()) {
        throw new IOException("the call does not have exactly one whole message");
      }
    }
    var stream = new ByteBufInputStream(bytes);
    return switch (encoding) {
      case "gzip" -> new GZIPInputStream(stream);
      case "deflate" -> new InflaterInputStream(stream);
      default -> stream;
    };
  }

  /// Counts a request that is too large, and returns its response.
  Outcome tooLarge() {
    var message = "the export exceeds otlp.max-export-size = " + config.maxExportSize();
    intake.tally().skip(OtlpSource.NAME, Problem.Reason.OVERSIZED, message);
    return Code.TOO_LARGE.because(message);
  }

  /// Counts input that cannot be read, and returns its response.
  Outcome invalid(String message) {
    return undecodable(Code.INVALID, message);
  }

  Outcome undecodable(Code code, String message) {
    intake.tally().skip(OtlpSource.NAME, Problem.Reason.UNDECODABLE, message);
    return code.because(message);
  }

  void stopIntake() {
    isStopping = true;
  }

  @Override
  public void close() {
    stopIntake();
    parser.close();
  }
}
