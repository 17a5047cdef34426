/// Limits on what clients can make a server hold: connections ([ConnectionLimit]) and the memory of
/// decoded requests ([MessageLimit]).
@NullMarked
package dev.cairn.net.limit;

import org.jspecify.annotations.NullMarked;
