@NullMarked
package dev.cairn.mvcc.gc;

import org.jspecify.annotations.NullMarked;
