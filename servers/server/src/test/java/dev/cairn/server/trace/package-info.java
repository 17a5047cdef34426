@NullMarked
package dev.cairn.server.trace;

import org.jspecify.annotations.NullMarked;
