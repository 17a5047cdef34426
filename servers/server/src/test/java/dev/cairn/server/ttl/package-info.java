@NullMarked
package dev.cairn.server.ttl;

import org.jspecify.annotations.NullMarked;
