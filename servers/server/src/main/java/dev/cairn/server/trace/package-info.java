/// Per-request latency diagnostics: the slow log and OpenTelemetry traces.
///
/// This package does no work for a request until its response is sent, because only then is it
/// known whether to report it.
@NullMarked
package dev.cairn.server.trace;

import org.jspecify.annotations.NullMarked;
