@NullMarked
package dev.cairn.mvcc.record;

import org.jspecify.annotations.NullMarked;
