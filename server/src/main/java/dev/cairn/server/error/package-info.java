/// Converts internal errors to `errorpb` messages. No other package does.
@NullMarked
package dev.cairn.server.error;

import org.jspecify.annotations.NullMarked;
