@NullMarked
package dev.cairn.store.disk;

import org.jspecify.annotations.NullMarked;
