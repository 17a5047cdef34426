@NullMarked
package dev.cairn.server.memory;

import org.jspecify.annotations.NullMarked;
