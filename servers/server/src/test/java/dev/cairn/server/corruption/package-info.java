@NullMarked
package dev.cairn.server.corruption;

import org.jspecify.annotations.NullMarked;
