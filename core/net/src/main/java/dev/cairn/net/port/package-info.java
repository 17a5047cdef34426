/// Free loopback ports for servers whose address must be known before they start.
@NullMarked
package dev.cairn.net.port;

import org.jspecify.annotations.NullMarked;
