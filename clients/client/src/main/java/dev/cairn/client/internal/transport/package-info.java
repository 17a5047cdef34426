/// Sends single requests to stores: BatchCommands streams, timeouts, store addresses and circuit
/// breakers. Start with [StoreTransport]. Nothing here retries. Not a public API.
@NullMarked
package dev.cairn.client.internal.transport;

import org.jspecify.annotations.NullMarked;
