/// Turns payloads into readings. Bad input throws [IllegalArgumentException].
@NullMarked
package dev.cairn.gateway.mapping;

import org.jspecify.annotations.NullMarked;
