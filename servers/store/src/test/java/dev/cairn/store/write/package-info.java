@NullMarked
package dev.cairn.store.write;

import org.jspecify.annotations.NullMarked;
