@NullMarked
package dev.cairn.mvcc.replica;

import org.jspecify.annotations.NullMarked;
