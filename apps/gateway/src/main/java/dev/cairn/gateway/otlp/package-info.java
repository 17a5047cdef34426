/// Receives OpenTelemetry metrics over gRPC and HTTP, on one port.
///
/// [dev.cairn.gateway.otlp.OtlpSource] has the port, `ExportHandler` reads a request in one of the
/// `Protocol`s, `Exports` queues it for the writer, and `OtlpReadings` converts it.
@NullMarked
package dev.cairn.gateway.otlp;

import org.jspecify.annotations.NullMarked;
