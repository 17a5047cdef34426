/// Tests of disk health.
@NullMarked
package dev.cairn.store.health;

import org.jspecify.annotations.NullMarked;
