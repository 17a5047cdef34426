/// Receives readings over MQTT, OPC UA and OTLP.
@NullMarked
package dev.cairn.gateway.source;

import org.jspecify.annotations.NullMarked;
