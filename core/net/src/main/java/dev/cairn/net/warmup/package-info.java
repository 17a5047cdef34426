/// The part of a server's warm-up that stores and PD share: its time limit, its threads and its
/// readiness check. See docs/internals/readiness.md.
@NullMarked
package dev.cairn.net.warmup;

import org.jspecify.annotations.NullMarked;
