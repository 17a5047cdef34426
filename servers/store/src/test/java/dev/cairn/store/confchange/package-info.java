@NullMarked
package dev.cairn.store.confchange;

import org.jspecify.annotations.NullMarked;
