/// Converts internal errors to `errorpb` messages. No other package does. [Refusals] gives a
/// refused request the form that all clients take for an error.
@NullMarked
package dev.cairn.server.error;

import org.jspecify.annotations.NullMarked;
