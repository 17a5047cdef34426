@NullMarked
package dev.cairn.store.split;

import org.jspecify.annotations.NullMarked;
