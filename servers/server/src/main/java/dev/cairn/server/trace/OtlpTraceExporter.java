package dev.cairn.server.trace;

import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.exporter.otlp.http.trace.OtlpHttpSpanExporter;
import io.opentelemetry.sdk.resources.Resource;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.export.BatchSpanProcessor;
import io.opentelemetry.sdk.trace.export.SpanExporter;
import java.util.concurrent.TimeUnit;

/// Exports spans to an OpenTelemetry collector over OTLP/HTTP. If the collector is unavailable,
/// spans are lost and nothing blocks. Thread-safe.
public final class OtlpTraceExporter implements AutoCloseable {
  private static final AttributeKey<String> SERVICE = AttributeKey.stringKey("service.name");
  private static final AttributeKey<String> INSTANCE =
      AttributeKey.stringKey("service.instance.id");
  private static final long SHUTDOWN_TIMEOUT_SECONDS = 2;

  private final SdkTracerProvider provider;

  /// Connects on the first export.
  ///
  /// @param endpoint such as `http://host:4318`
  /// @param service the service name, such as `cairn-store`
  /// @param instance the service instance id
  public OtlpTraceExporter(String endpoint, String service, String instance) {
    this(
        OtlpHttpSpanExporter.builder()
            .setEndpoint(endpoint.replaceAll("/+$", "") + "/v1/traces")
            .build(),
        service,
        instance);
  }

  OtlpTraceExporter(SpanExporter exporter, String service, String instance) {
    var identity = Attributes.of(SERVICE, service, INSTANCE, instance);
    this.provider =
        SdkTracerProvider.builder()
            .setResource(Resource.getDefault().merge(Resource.create(identity)))
            .addSpanProcessor(BatchSpanProcessor.builder(exporter).build())
            .build();
  }

  /// A tracer whose spans are all exported.
  public Tracer tracer() {
    return provider.get("dev.cairn");
  }

  /// Exports the remaining spans, waiting at most two seconds.
  @Override
  public void close() {
    var _ = provider.shutdown().join(SHUTDOWN_TIMEOUT_SECONDS, TimeUnit.SECONDS);
  }
}
