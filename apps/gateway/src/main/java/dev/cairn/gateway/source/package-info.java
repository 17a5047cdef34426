/// Receives readings over MQTT and OPC UA.
@NullMarked
package dev.cairn.gateway.source;

import org.jspecify.annotations.NullMarked;
