/// Protects against a full disk: [dev.cairn.store.disk.DiskUsageTracker] decides which writes are
/// still accepted.
@NullMarked
package dev.cairn.store.disk;

import org.jspecify.annotations.NullMarked;
