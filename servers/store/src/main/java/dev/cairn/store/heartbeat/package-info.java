/// The Region heartbeats and store heartbeats that this store sends to PD.
@NullMarked
package dev.cairn.store.heartbeat;

import org.jspecify.annotations.NullMarked;
