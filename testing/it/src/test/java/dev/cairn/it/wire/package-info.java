/// The protocol's messages, and request forwarding.
@NullMarked
package dev.cairn.it.wire;

import org.jspecify.annotations.NullMarked;
