package dev.cairn.gateway.source;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.gateway.config.GatewayConfig;
import dev.cairn.gateway.mapping.Problem;
import dev.cairn.gateway.storage.Content;
import dev.cairn.gateway.storage.GatewayClock;
import dev.cairn.gateway.storage.Inbox;
import dev.cairn.gateway.storage.Tally;
import dev.cairn.net.channel.HostPort;
import dev.cairn.net.channel.StatusText;
import dev.cairn.net.tls.Tls;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.opentelemetry.proto.collector.metrics.v1.ExportMetricsPartialSuccess;
import io.opentelemetry.proto.collector.metrics.v1.ExportMetricsServiceRequest;
import io.opentelemetry.proto.collector.metrics.v1.ExportMetricsServiceResponse;
import io.opentelemetry.proto.collector.metrics.v1.MetricsServiceGrpc;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.logging.Level;
import java.util.logging.Logger;

/// Accepts OpenTelemetry metrics over gRPC, and responds after the write. While the inbox is full
/// it responds with UNAVAILABLE, which exporters retry.
public final class OtlpSource implements AutoCloseable {
  public static final String NAME = "otlp";

  private static final int REQUEST_BYTES_MAX = 1 << 20;

  /// Limits the memory of the requests that have yet to reach the inbox.
  private static final int ARRIVING_MAX = 64;

  private static final int ARRIVAL_SECONDS_MAX = 30;
  private static final Duration INBOX_WAIT = Duration.ofMillis(200);
  private static final Metadata.Key<String> AUTHORIZATION =
      Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);
  private static final Status BUSY =
      Status.UNAVAILABLE.withDescription("the gateway's queue is full; retry later");

  /// These log a stack trace for every bad request, which [RefusalCounter] logs at a limited rate.
  private static final List<Logger> NOISY_LOGS =
      List.of(
          Logger.getLogger("io.grpc.netty.NettyServerStream"),
          Logger.getLogger("io.grpc.internal.SerializingExecutor"));

  private final GatewayConfig.Otlp config;
  private final Inbox inbox;
  private final Tally tally;
  private final GatewayClock clock;
  private final String token;
  private final Semaphore arriving = new Semaphore(ARRIVING_MAX);

  /// One thread, as a parsed request can take many times its size.
  private final ScheduledThreadPoolExecutor parser = new ScheduledThreadPoolExecutor(1);

  private final Server server;

  /// Opens the port. The caller keeps ownership of `tls`.
  public OtlpSource(GatewayConfig.Otlp config, Tls tls, Intake intake) {
    this.clock = intake.clock();
    this.config = config;
    this.inbox = intake.inbox();
    this.tally = intake.tally();
    this.token = SecretFile.read(config.tokenPath());
    parser.setRemoveOnCancelPolicy(true);
    NOISY_LOGS.forEach(log -> log.setLevel(Level.OFF));
    var address = HostPort.parse(config.addr(), "otlp.addr");
    var service =
        ServerServiceDefinition.builder(MetricsServiceGrpc.getServiceDescriptor())
            .addMethod(MetricsServiceGrpc.getExportMethod(), this::start)
            .build();
    var builder =
        NettyServerBuilder.forAddress(new InetSocketAddress(address.host(), address.port()))
            .addService(service)
            .executor(parser)
            .maxInboundMessageSize(REQUEST_BYTES_MAX)
            .flowControlWindow(65_535)
            .maxConcurrentCallsPerConnection(8)
            .keepAliveTime(30, TimeUnit.SECONDS)
            .addStreamTracerFactory(new RefusalCounter());
    try {
      server = (tls.isOn() ? builder.sslContext(tls.forServer()) : builder).build().start();
    } catch (IOException e) {
      throw new CairnException(
          ErrorCode.ADDRESS_IN_USE,
          "cannot listen on otlp.addr " + address + ": " + e.getCause(),
          e);
    }
  }

  private ServerCall.Listener<ExportMetricsServiceRequest> start(
      ServerCall<ExportMetricsServiceRequest, ExportMetricsServiceResponse> call,
      Metadata headers) {
    if (!isAuthorized(headers)) {
      call.close(
          Status.UNAUTHENTICATED.withDescription("send the header 'authorization: Bearer TOKEN'"),
          new Metadata());
    } else if (!arriving.tryAcquire()) {
      call.close(BUSY, new Metadata());
    } else {
      call.request(1);
      return new Export(call);
    }
    return new ServerCall.Listener<>() {};
  }

  private boolean isAuthorized(Metadata headers) {
    return token.isEmpty()
        || MessageDigest.isEqual(
            ("Bearer " + token).getBytes(StandardCharsets.UTF_8),
            String.valueOf(headers.get(AUTHORIZATION)).getBytes(StandardCharsets.UTF_8));
  }

  private final class Export extends ServerCall.Listener<ExportMetricsServiceRequest> {
    private final ServerCall<ExportMetricsServiceRequest, ExportMetricsServiceResponse> call;
    private final Future<?> timeout;
    private boolean isArriving = true;

    Export(ServerCall<ExportMetricsServiceRequest, ExportMetricsServiceResponse> call) {
      this.call = call;
      this.timeout =
          parser.schedule(
              () -> refuse(Status.DEADLINE_EXCEEDED), ARRIVAL_SECONDS_MAX, TimeUnit.SECONDS);
    }

    @Override
    public void onMessage(ExportMetricsServiceRequest request) {
      if (!isArriving) {
        return;
      }
      endArrival();
      var converted = new OtlpReadings(request, config.deviceAttributes(), clock.now());
      var rejected = converted.rejected();
      if (!inbox.offer(
          Inbox.Message.of(
              NAME,
              new Content.Export(converted.readings()),
              rejected.getSerializedSize(),
              () -> respond(rejected)),
          INBOX_WAIT)) {
        call.close(BUSY, new Metadata());
      }
    }

    private void respond(ExportMetricsPartialSuccess rejected) {
      var response = ExportMetricsServiceResponse.newBuilder();
      if (rejected.getRejectedDataPoints() > 0) {
        tally.skip(NAME, Problem.Reason.UNDECODABLE, rejected.getErrorMessage());
        response.setPartialSuccess(rejected);
      }
      call.sendHeaders(new Metadata());
      call.sendMessage(response.build());
      call.close(Status.OK, new Metadata());
    }

    @Override
    public void onHalfClose() {
      refuse(Status.INVALID_ARGUMENT);
    }

    private void refuse(Status status) {
      if (isArriving) {
        endArrival();
        call.close(status.withDescription("no request has arrived"), new Metadata());
      }
    }

    @Override
    public void onCancel() {
      endArrival();
    }

    @Override
    public void onComplete() {
      endArrival();
    }

    private void endArrival() {
      if (isArriving) {
        isArriving = false;
        arriving.release();
        timeout.cancel(false);
      }
    }
  }

  /// Counts the requests that gRPC refuses before they reach the service.
  private final class RefusalCounter extends ServerStreamTracer.Factory {
    @Override
    public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
      return new ServerStreamTracer() {
        @Override
        public void streamClosed(Status status) {
          switch (status.getCode()) {
            case RESOURCE_EXHAUSTED ->
                tally.skip(NAME, Problem.Reason.OVERSIZED, StatusText.of(status));
            case UNKNOWN, INTERNAL, INVALID_ARGUMENT ->
                tally.skip(NAME, Problem.Reason.UNDECODABLE, StatusText.of(status));
            default -> {}
          }
        }
      };
    }
  }

  @Override
  public void close() {
    server.shutdownNow();
    parser.shutdown();
  }
}
