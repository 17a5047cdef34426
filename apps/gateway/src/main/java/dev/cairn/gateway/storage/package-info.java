/// Queues readings, stores them in Cairn, and keeps the latest values.
@NullMarked
package dev.cairn.gateway.storage;

import org.jspecify.annotations.NullMarked;
