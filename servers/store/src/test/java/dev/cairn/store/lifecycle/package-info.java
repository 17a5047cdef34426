@NullMarked
package dev.cairn.store.lifecycle;

import org.jspecify.annotations.NullMarked;
