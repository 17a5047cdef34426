@NullMarked
package dev.cairn.store.load;

import org.jspecify.annotations.NullMarked;
