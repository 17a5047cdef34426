@NullMarked
package dev.cairn.store.flow;

import org.jspecify.annotations.NullMarked;
