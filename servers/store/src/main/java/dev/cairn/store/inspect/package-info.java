/// Computes checksums of peers' data for diagnostic tools. Each is taken at one log index, so that
/// replicas can be compared. [dev.cairn.store.Inspection] exposes them.
@NullMarked
package dev.cairn.store.inspect;

import org.jspecify.annotations.NullMarked;
