@NullMarked
package dev.cairn.store.heartbeat;

import org.jspecify.annotations.NullMarked;
