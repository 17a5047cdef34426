@NullMarked
package dev.cairn.store.tracking;

import org.jspecify.annotations.NullMarked;
